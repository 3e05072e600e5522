//! Tests AdminServer commands with complete, fragmented, malformed and missing responses.

use super::*;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;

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

/// A server that reads the request, sends the pieces, and closes after a while.
fn server(pieces: &[&[u8]]) -> DuplexStream {
    let pieces: Vec<Vec<u8>> = pieces.iter().map(|piece| piece.to_vec()).collect();
    let (client, mut stream) = tokio::io::duplex(1 << 16);
    tokio::spawn(async move {
        let mut request = [0; 256];
        let length = stream.read(&mut request).await.unwrap();
        assert!(
            request[..length].starts_with(b"GET /commands/")
                && request[..length].ends_with(b"\r\n\r\n")
        );
        for piece in pieces {
            stream.write_all(&piece).await.unwrap();
            tokio::task::yield_now().await;
        }
    });
    client
}

async fn failed(answer: &[u8]) -> AdminError {
    command(server(&[answer]), "monitor", DEADLINE)
        .await
        .unwrap_err()
}

#[tokio::test]
async fn real_servers_answer_json() {
    for answer in [
        recorded!("3.8.6/admin-leader"),
        recorded!("3.9.5/admin-leader"),
    ] {
        let json = command(server(&[answer]), "leader", DEADLINE)
            .await
            .unwrap();
        assert_eq!(json["is_leader"], true);
    }
    for answer in [
        recorded!("3.8.6/admin-monitor"),
        recorded!("3.9.5/admin-monitor"),
    ] {
        let pieces: Vec<&[u8]> = answer.chunks(1000).collect();
        let json = command(server(&pieces), "monitor", DEADLINE).await.unwrap();
        assert_eq!(
            (&json["server_state"], &json["quorum_size"]),
            (&"leader".into(), &3.into())
        );
    }
}

#[tokio::test]
async fn every_failure_is_a_value() {
    let unknown = failed(recorded!("3.9.5/admin-nosuchcommand")).await;
    assert_eq!(
        unknown.to_string(),
        "the AdminServer answered: Unknown command: nosuchcommand"
    );
    assert!(matches!(
        failed(recorded!("3.8.6/admin-server_stats-looking")).await,
        AdminError::NotServing
    ));
    let page = failed(recorded!("3.8.6/admin-monitor-looking"))
        .await
        .to_string();
    assert!(
        page.starts_with("the AdminServer answered HTTP 500: Error 500 "),
        "{page}"
    );
    assert!(
        page.contains("NullPointerException") && page.len() < 300,
        "{page}"
    );
    assert!(matches!(failed(b"").await, AdminError::Empty));
    assert!(matches!(failed(b"imok").await, AdminError::Http(_)));
    assert!(matches!(
        failed(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{]").await,
        AdminError::Json(_)
    ));
    let cut = recorded!("3.9.5/admin-leader");
    assert!(matches!(
        failed(&cut[..cut.len() - 1]).await,
        AdminError::Broken(_)
    ));
}

#[tokio::test(start_paused = true)]
async fn a_server_that_says_nothing_runs_into_the_deadline() {
    let (client, _server) = tokio::io::duplex(1 << 16);
    assert!(matches!(
        command(client, "leader", DEADLINE).await,
        Err(AdminError::TimedOut(DEADLINE))
    ));
}

#[tokio::test]
async fn only_names_are_sent() {
    for name in ["", "a b", "a/../b", "snapshot?streaming=true", "a\r\nX: y"] {
        let (client, _server) = tokio::io::duplex(1);
        assert!(
            matches!(
                command(client, name, DEADLINE).await,
                Err(AdminError::Name(_))
            ),
            "{name:?}"
        );
    }
}

#[tokio::test]
async fn a_connection_carries_several_commands() {
    let (mut client, mut server) = tokio::io::duplex(1 << 16);
    tokio::spawn(async move {
        while 0 < server.read(&mut [0; 256]).await.unwrap() {
            for piece in [
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n",
                "\r\n",
            ] {
                server.write_all(piece.as_bytes()).await.unwrap();
                tokio::task::yield_now().await;
            }
        }
    });
    for _ in 0..3 {
        let result = command_keep_alive(&mut client, "monitor", DEADLINE).await;
        assert_eq!(result.unwrap(), serde_json::json!({}));
    }
}

#[tokio::test]
async fn a_snapshot_must_have_its_announced_size() {
    for (size, is_whole) in [(4, true), (5, false)] {
        let head = format!(
            "HTTP/1.1 200 OK\r\nlast_zxid: 0x1f\r\nsnapshot_size: {size}\r\nTransfer-Encoding: chunked\r\n\r\n"
        );
        let stream = server(&[head.as_bytes(), b"2\r\nda\r\n", b"2\r\nta\r\n0\r\n\r\n"]);
        let mut output = Vec::new();
        let zxid = snapshot(stream, &"a:b".into(), DEADLINE, &mut output).await;
        assert_eq!(
            (zxid.ok(), &output[..]),
            (is_whole.then_some(31), &b"data"[..])
        );
    }
}

#[tokio::test]
async fn a_refused_connection_keeps_its_kind() {
    let refusal = futures::stream::iter([Err::<Bytes, _>(io::ErrorKind::ConnectionRefused)]);
    let stream = tokio::io::join(
        tokio_util::io::StreamReader::new(refusal),
        tokio::io::sink(),
    );
    let error = command(stream, "leader", DEADLINE).await.unwrap_err();
    assert!(
        matches!(&error, AdminError::Broken(it) if it.kind() == io::ErrorKind::ConnectionRefused),
        "{error:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn the_login_is_one_header() {
    for (user, is_sent) in [("a:b", true), ("a:b\r\nX: y", false)] {
        let (client, mut server) = tokio::io::duplex(1 << 16);
        let error = snapshot(client, &user.into(), DEADLINE, &mut io::sink())
            .await
            .unwrap_err();
        assert_eq!(matches!(error, AdminError::Password), !is_sent, "{error}");
        let mut request = String::new();
        server.read_to_string(&mut request).await.unwrap();
        let expected = "GET /commands/snapshot?streaming=true HTTP/1.1\r\nhost: localhost\r\nauthorization: digest a:b\r\n\r\n";
        assert_eq!(request, if is_sent { expected } else { "" });
    }
}
