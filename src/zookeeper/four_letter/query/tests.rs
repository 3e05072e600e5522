//! Tests queries with complete, fragmented, late, malformed and missing responses.

use super::*;
use crate::zookeeper::four_letter::mntr;
use proptest::prelude::*;
use std::pin::Pin;
use std::task::Context;
use std::task::Poll;
use tokio::io::DuplexStream;
use tokio::io::ReadBuf;
use tokio::time::Instant;

const DEADLINE: Duration = Duration::from_secs(5);

macro_rules! recorded {
    ($path:literal) => {
        &include_bytes!(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/tests/wire/",
            $path,
            ".bin"
        ))[..]
    };
}

/// A server that reads four bytes, sends the pieces, and closes after `linger`.
fn server(pieces: &[&[u8]], linger: Duration) -> DuplexStream {
    let pieces: Vec<Vec<u8>> = pieces.iter().map(|piece| piece.to_vec()).collect();
    let (client, mut stream) = tokio::io::duplex(1 << 16);
    tokio::spawn(async move {
        stream.read_exact(&mut [0; 4]).await.unwrap();
        for piece in pieces {
            let _ = stream.write_all(&piece).await;
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        tokio::time::sleep(linger).await;
    });
    client
}

async fn silence(word: Word, answer: &[u8]) -> QueryError {
    query_word(server(&[answer], Duration::ZERO), word, DEADLINE)
        .await
        .unwrap_err()
}

#[tokio::test(start_paused = true)]
async fn exactly_four_bytes_are_sent() {
    let (client, mut stream) = tokio::io::duplex(1 << 16);
    let asked = tokio::spawn(async move {
        let mut bytes = [0; 5];
        stream.read_exact(&mut bytes[..4]).await.unwrap();
        stream.write_all(b"imok").await.unwrap();
        let more = stream.read(&mut bytes[4..]).await.unwrap();
        (bytes, more)
    });
    assert_eq!(
        query_word(client, Word::Ruok, DEADLINE).await.unwrap(),
        b"imok"
    );
    assert_eq!(asked.await.unwrap(), (*b"ruok\0", 0));
}

#[tokio::test(start_paused = true)]
async fn an_answer_with_an_end_is_not_waited_for() {
    let late = Duration::from_secs(1);
    for (word, answer) in [
        (Word::Srvr, recorded!("3.9.5/srvr-leader")),
        (Word::Stat, recorded!("3.9.5/stat-follower")),
        (Word::Conf, recorded!("3.9.5/conf-leader")),
        (Word::Cons, recorded!("3.9.5/cons-leader")),
    ] {
        for cut in 0..answer.len() {
            let start = Instant::now();
            let stream = server(&[&answer[..cut], &answer[cut..]], late);
            assert_eq!(
                query_word(stream, word, DEADLINE).await.unwrap(),
                answer,
                "{word} {cut}"
            );
            assert!(start.elapsed() < late / 10, "{word}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_version_that_comes_in_two_pieces_is_read_to_its_end() {
    let whole = b"clientPort=2181\nmembership: \nserver.1=h:1:2\nversion=1000000010000ab";
    for cut in whole.len() - 7..whole.len() {
        let stream = server(&[&whole[..cut], &whole[cut..]], Duration::from_secs(1));
        assert_eq!(
            query_word(stream, Word::Conf, DEADLINE).await.unwrap(),
            whole,
            "{cut}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_answer_without_an_end_ends_with_the_stream() {
    let late = Duration::from_secs(1);
    let answer = recorded!("3.9.5/envi-leader");
    let start = Instant::now();
    assert_eq!(
        query_word(server(&[answer], late), Word::Envi, DEADLINE)
            .await
            .unwrap(),
        answer
    );
    assert!(late <= start.elapsed());
}

#[tokio::test(start_paused = true)]
async fn mntr_ends_when_there_is_enough() {
    let late = Duration::from_secs(1);
    let answer = recorded!("3.9.5/mntr-leader");
    let start = Instant::now();
    let pieces: Vec<&[u8]> = answer.chunks(4096).collect();
    let some = query_until(
        server(&pieces, late),
        Word::Mntr,
        DEADLINE,
        mntr::has_basic_metrics,
    )
    .await
    .unwrap();
    assert!(answer.starts_with(&some) && mntr::has_basic_metrics(&some));
    let all = query_until(
        server(&pieces, late),
        Word::Mntr,
        DEADLINE,
        mntr::has_status_metrics,
    )
    .await
    .unwrap();
    assert!(answer.starts_with(&all) && mntr::has_status_metrics(&all));
    assert!(start.elapsed() < late);
    let looking = server(&[recorded!("3.8.6/srvr-looking")], late);
    let asked = query_until(looking, Word::Mntr, late / 2, mntr::has_basic_metrics).await;
    assert_eq!(asked, Err(QueryError::NotServing));
}

#[tokio::test(start_paused = true)]
async fn each_kind_of_missing_response_has_its_error() {
    assert_eq!(silence(Word::Srvr, b"").await, QueryError::Empty);
    assert_eq!(
        silence(Word::Srvr, recorded!("3.8.6/srvr-looking")).await,
        QueryError::NotServing
    );
    assert_eq!(
        silence(Word::Hash, recorded!("3.8.6/hash-looking")).await,
        QueryError::NotServing
    );
    assert_eq!(
        silence(Word::Stat, recorded!("3.9.5/not-whitelisted")).await,
        QueryError::NotWhitelisted
    );
    let late = server(&[b"Zookeeper version: 3.9"], DEADLINE * 2);
    assert_eq!(
        query_word(late, Word::Srvr, DEADLINE).await,
        Err(QueryError::TimedOut)
    );
}

#[tokio::test(start_paused = true)]
async fn an_answer_without_end_is_given_up() {
    let piece = vec![b'x'; 1 << 20];
    let pieces = vec![piece.as_slice(); 9];
    let asked = query_word(server(&pieces, Duration::ZERO), Word::Dump, DEADLINE).await;
    assert_eq!(
        asked,
        Err(QueryError::Broken(
            "an answer of more than 8388608 bytes".to_owned()
        ))
    );
}

#[tokio::test]
async fn refused_and_reset_connections_are_distinguished() {
    let failing = |kind: io::ErrorKind| classify_io_error(&kind.into());
    assert!(matches!(
        failing(io::ErrorKind::ConnectionRefused),
        QueryError::Refused(_)
    ));
    assert!(matches!(
        failing(io::ErrorKind::ConnectionReset),
        QueryError::Broken(_)
    ));
}

proptest! {
    #[test]
    fn no_answer_panics_or_hangs(answer: Vec<u8>, which in 0..16usize) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
        let asked = runtime.block_on(async { query_word(server(&[&answer], Duration::ZERO), Word::ALL[which], DEADLINE).await });
        prop_assert!(asked == Ok(answer.clone()) || asked == Err(QueryError::Empty) && answer.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn a_split_query_completes_without_waiting_for_the_close() {
    let late = Duration::from_secs(1);
    let answer = recorded!("3.9.5/conf-leader");
    for cut in 1..answer.len() {
        let start = Instant::now();
        let mut stream = server(&[&answer[..cut], &answer[cut..]], late);
        let begun = begin_query(&mut stream, Word::Conf, DEADLINE)
            .await
            .unwrap();
        tokio::time::sleep(Duration::from_millis(10)).await;
        let whole = finish_query(&mut stream, Word::Conf, begun);
        assert_eq!(whole.as_deref(), Some(answer), "{cut}");
        assert!(start.elapsed() < late / 10, "{cut}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_incomplete_split_query_returns_nothing() {
    let late = Duration::from_secs(60);
    let mut stream = server(&[b"clientPort=2181\n"], late);
    let begun = begin_query(&mut stream, Word::Conf, DEADLINE)
        .await
        .unwrap();
    assert_eq!(finish_query(&mut stream, Word::Conf, begun), None);
    let mut mute = server(&[], late);
    let begun = begin_query(&mut mute, Word::Conf, DEADLINE).await;
    assert_eq!(begun, Err(QueryError::TimedOut));
}

/// A stream that yields these bytes and then a connection reset.
struct Reset(&'static [u8]);

impl AsyncRead for Reset {
    fn poll_read(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match std::mem::take(&mut self.0) {
            [] => Poll::Ready(Err(io::ErrorKind::ConnectionReset.into())),
            bytes => {
                buf.put_slice(bytes);
                Poll::Ready(Ok(()))
            }
        }
    }
}

impl AsyncWrite for Reset {
    fn poll_write(
        self: Pin<&mut Self>,
        _: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Poll::Ready(Ok(bytes.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

/// With too many connections from one address, the server closes before the word arrives.
#[tokio::test]
async fn a_reset_before_the_answer_is_no_answer_and_one_within_breaks_it() {
    let asked = |bytes| query_word(Reset(bytes), Word::Srvr, DEADLINE);
    assert_eq!(asked(b"").await, Err(QueryError::Empty));
    let broken = QueryError::Broken("the server reset it".to_owned());
    assert_eq!(asked(b"Zookeeper version: 3").await, Err(broken));
}
