//! Tests of multiplexed streams against an in-memory kubelet.

use super::*;

use tokio::io::AsyncReadExt as _;
use tokio_tungstenite::tungstenite::protocol::Role;

use crate::cluster::server::stream::Unreachable;
use crate::zookeeper::four_letter::query::QueryError;
use crate::zookeeper::four_letter::query::query_word;
use crate::zookeeper::four_letter::word::Word;

/// Two streams, and the kubelet's end of their socket.
async fn two() -> (
    ForwardedStream,
    ForwardedStream,
    WebSocketStream<DuplexStream>,
) {
    let (near, far) = tokio::io::duplex(1 << 16);
    let near = WebSocketStream::from_raw_socket(near, Role::Client, None).await;
    let far = WebSocketStream::from_raw_socket(far, Role::Server, None).await;
    let mut streams = open(near, &[2181; 2], &Multiplexing::default());
    let (second, first) = (streams.pop().unwrap(), streams.pop().unwrap());
    (first, second, far)
}

async fn say(kubelet: &mut WebSocketStream<DuplexStream>, channel: u8, bytes: &[u8]) {
    let message = [&[channel], bytes].concat();
    kubelet.send(Message::binary(message)).await.unwrap();
}

/// Sends the port number on all channels.
async fn begin(kubelet: &mut WebSocketStream<DuplexStream>) {
    for channel in 0..4 {
        say(kubelet, channel, &2181_u16.to_le_bytes()).await;
    }
}

async fn read(stream: &mut ForwardedStream, length: usize) -> Vec<u8> {
    let mut bytes = vec![0; length];
    stream.read_exact(&mut bytes).await.unwrap();
    bytes
}

#[tokio::test]
async fn each_stream_has_its_own_bytes_both_ways() {
    let (mut first, mut second, mut kubelet) = two().await;
    begin(&mut kubelet).await;
    second.write_all(b"conf").await.unwrap();
    let asked = kubelet.next().await.unwrap().unwrap();
    assert_eq!(&asked.into_data()[..], b"\x02conf");
    say(&mut kubelet, 2, b"clientPort").await;
    say(&mut kubelet, 0, b"imok").await;
    assert_eq!(read(&mut first, 4).await, b"imok");
    assert_eq!(read(&mut second, 10).await, b"clientPort");
}

#[tokio::test]
async fn a_refused_port_fails_only_its_own_stream() {
    let (mut first, mut second, mut kubelet) = two().await;
    begin(&mut kubelet).await;
    let said =
        b"error forwarding port 1 to pod x: dial tcp4 127.0.0.1:1: connect: connection refused\n";
    say(&mut kubelet, 3, said).await;
    let error = second.read(&mut [0; 8]).await.unwrap_err();
    assert_eq!(Unreachable::from(error), Unreachable::Refused);
    say(&mut kubelet, 0, b"imok").await;
    assert_eq!(read(&mut first, 4).await, b"imok");
}

/// The kubelet closes the socket if no port can be dialled, possibly before any query is sent.
#[tokio::test]
async fn a_query_after_the_close_is_refused_or_empty() {
    for said in [Some(&b"connect: connection refused"[..]), None] {
        let (first, second, mut kubelet) = two().await;
        begin(&mut kubelet).await;
        for channel in [1, 3] {
            if let Some(said) = said {
                say(&mut kubelet, channel, said).await;
            }
        }
        kubelet.close(None).await.unwrap();
        // The relay task acknowledges the close and exits.
        while kubelet.next().await.is_some() {}
        let answer = query_word(second, Word::Srvr, std::time::Duration::from_secs(9)).await;
        match said {
            Some(_) => assert!(matches!(answer, Err(QueryError::Refused(_))), "{answer:?}"),
            None => assert_eq!(answer, Err(QueryError::Empty)),
        }
        drop(first);
    }
}

#[tokio::test]
async fn a_connection_that_breaks_is_no_end_of_an_answer() {
    let (near, mut far) = tokio::io::duplex(1 << 16);
    let near = WebSocketStream::from_raw_socket(near, Role::Client, None).await;
    let mut stream = open(near, &[2181], &Multiplexing::default()).pop().unwrap();
    // An invalid frame header.
    far.write_all(&[0xff; 16]).await.unwrap();
    let error = stream.read(&mut [0; 8]).await.unwrap_err();
    assert!(
        error
            .to_string()
            .starts_with("the connection to the API server broke"),
        "{error}"
    );
}

#[tokio::test]
async fn other_failures_keep_their_message() {
    let (mut first, _second, mut kubelet) = two().await;
    begin(&mut kubelet).await;
    say(&mut kubelet, 1, b"network namespace is closed").await;
    let error = first.read(&mut [0; 8]).await.unwrap_err();
    assert_eq!(
        Unreachable::from(error).to_string(),
        "connection closed: network namespace is closed"
    );
}

/// A server closes connections this way at its connection limit.
#[tokio::test]
async fn a_close_by_the_server_is_an_empty_response() {
    for words in CLOSED {
        let (first, _second, mut kubelet) = two().await;
        begin(&mut kubelet).await;
        let said =
            format!("error forwarding port 2181 to pod 0a1b: read tcp4 127.0.0.1:4: {words}");
        say(&mut kubelet, 1, said.as_bytes()).await;
        let silence = query_word(first, Word::Srvr, std::time::Duration::from_secs(9)).await;
        assert_eq!(silence, Err(QueryError::Empty));
    }
}

#[tokio::test]
async fn a_dropped_stream_blocks_no_other() {
    let (mut first, second, mut kubelet) = two().await;
    begin(&mut kubelet).await;
    drop(second);
    say(&mut kubelet, 2, &[b'x'; 64]).await;
    say(&mut kubelet, 0, b"imok").await;
    assert_eq!(read(&mut first, 4).await, b"imok");
}

#[tokio::test]
async fn the_socket_ends_with_the_last_of_them_and_they_with_it() {
    let (mut first, second, kubelet) = two().await;
    drop(kubelet);
    assert_eq!(first.read(&mut [0; 8]).await.unwrap(), 0);
    let (other, another, mut kubelet) = two().await;
    drop((second, other, another));
    assert!(kubelet.next().await.unwrap().unwrap().is_close());
}
