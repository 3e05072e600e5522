//! Tests pipelined requests, pings and watch events.

use super::*;
use crate::zookeeper::message::reply;
use crate::zookeeper::message::watch_event::ZnodeChange;

const SYNC: Request<'_> = Request::Sync { path: "/" };

/// Returns a session and the server's end of a stream with a buffer of this size.
async fn connected(capacity: usize) -> (Session<DuplexStream>, DuplexStream) {
    let (client, mut server) = tokio::io::duplex(capacity);
    server.write_all(&recorded!("connect")).await.unwrap();
    let session = Session::connect(client, &ConnectOptions::default()).await;
    read_frame(&mut server, "").await.unwrap();
    (session.unwrap(), server)
}

fn frame(xid: i32, body: &[u8]) -> Vec<u8> {
    Encoder::default().int(xid).long(7).int(0).raw(body).frame()
}

fn event(kind: i32, path: &str) -> Vec<u8> {
    frame(
        WATCH_XID,
        Encoder::default()
            .int(kind)
            .int(3)
            .ustring(Some(path))
            .bytes(),
    )
}

/// Closes the connection, and returns the requests that the server has not read.
async fn unread(session: Session<DuplexStream>, mut server: DuplexStream) -> Vec<Vec<u8>> {
    drop(session);
    let mut requests = Vec::new();
    while let Ok(request) = read_frame(&mut server, "").await {
        requests.push(request);
    }
    requests
}

/// Answers each request with its own body after a second, and reads nothing while it writes.
async fn echo(mut server: DuplexStream) {
    while let Ok(request) = read_frame(&mut server, "").await {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let _ = server
            .write_all(&under(&request[..4], frame(0, &request[8..])))
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn full_buffers_cause_no_deadlock_and_each_reply_has_its_own_deadline() {
    let (mut session, server) = connected(64).await;
    tokio::spawn(echo(server));
    session.next_xid = i32::MAX - 10;
    let paths: Vec<String> = (0..300).map(|it| format!("/{it:0100}")).collect();
    let replies = session
        .call_all(paths.iter().map(|path| Request::Sync { path }), reply::path)
        .await;
    assert!(replies.unwrap().into_iter().eq(paths.into_iter().map(Ok)));
}

#[tokio::test(start_paused = true)]
async fn a_silent_server_gets_128_requests() {
    let (mut session, server) = connected(1 << 16).await;
    let result = session.call_all(vec![SYNC; 500], reply::nothing).await;
    assert!(matches!(result, Err(SessionError::DeadlinePassed { .. })));
    assert_unusable(session.call_all(vec![SYNC], reply::nothing).await);
    assert_eq!(unread(session, server).await.len(), 128);
}

#[tokio::test(start_paused = true)]
async fn a_refusal_affects_one_request_and_a_fault_the_session() {
    for fault in [error(-112), Answer::Close, Answer::Bytes(frame(5, &[]))] {
        let mut session = session(vec![error(-101), error(0), error(-102), fault, error(0)]).await;
        let replies = session.call_all(vec![SYNC; 3], reply::nothing).await;
        assert_eq!(
            replies.unwrap(),
            [Err(Code::NoNode), Ok(()), Err(Code::NoAuth)]
        );
        assert!(session.is_fresh());
        session
            .call_all(vec![SYNC; 2], reply::nothing)
            .await
            .unwrap_err();
        assert_unusable(session.sync("/").await);
    }
}

#[tokio::test(start_paused = true)]
async fn events_between_replies_are_kept_in_order() {
    let (mut session, mut server) = connected(1 << 16).await;
    // An event of type -1 is about the session.
    let frames = [
        event(1, "/a"),
        frame(1, &[]),
        frame(2, &[]),
        event(-1, ""),
        frame(PING_XID, &[]),
        event(3, "/b"),
        frame(3, &[]),
        event(2, "/c"),
    ]
    .concat();
    let (first, rest) = frames.split_at(frames.len() - 5);
    server.write_all(first).await.unwrap();
    session.add_watch("/", true).await.unwrap();
    session
        .call_all(vec![SYNC; 2], reply::nothing)
        .await
        .unwrap();
    for (change, path) in [
        (ZnodeChange::Created, "/a"),
        (ZnodeChange::DataChanged, "/b"),
    ] {
        let event = session.next_event().await.unwrap();
        assert_eq!(
            (event.change, event.path.as_str(), event.zxid),
            (change, path, Some(7))
        );
    }
    // Cancelling the wait in the middle of a frame loses nothing.
    tokio::time::timeout(Duration::from_secs(1), session.next_event())
        .await
        .unwrap_err();
    server.write_all(rest).await.unwrap();
    assert_eq!(
        session.next_event().await.unwrap().change,
        ZnodeChange::Deleted
    );
}

#[tokio::test(start_paused = true)]
async fn pings_keep_a_waiting_session_fresh() {
    let (mut session, server) = connected(1 << 16).await;
    tokio::spawn(echo(server));
    session.add_watch("/", false).await.unwrap();
    tokio::time::timeout(10 * session.timeout(), session.next_event())
        .await
        .unwrap_err();
    assert!(session.is_fresh());
    tokio::time::sleep(session.timeout() / 2).await;
    assert!(!session.is_fresh());
}

#[tokio::test(start_paused = true)]
async fn unanswered_pings_end_a_watch() {
    let (mut session, mut server) = connected(1 << 16).await;
    server.write_all(&frame(1, &[])).await.unwrap();
    session.add_watch("/", false).await.unwrap();
    let result = tokio::time::timeout(Duration::from_secs(11), session.next_event()).await;
    assert!(matches!(
        result,
        Ok(Err(SessionError::DeadlinePassed { .. }))
    ));
    assert_unusable(session.next_event().await);
    let ping = &Request::Ping.frame(PING_XID)[4..];
    assert_eq!(unread(session, server).await[1..], [ping; 3]);
}

#[tokio::test(start_paused = true)]
async fn a_large_reply_may_take_longer_while_it_arrives() {
    let (mut session, mut server) = connected(1 << 16).await;
    tokio::spawn(async move {
        for part in frame(1, &vec![0; 4 << 20]).chunks(1 << 20) {
            tokio::time::sleep(Duration::from_secs(4)).await;
            server.write_all(part).await.unwrap();
        }
    });
    assert_eq!(
        session.call_all(vec![SYNC], reply::nothing).await.unwrap(),
        [Ok(())]
    );
}

#[tokio::test(start_paused = true)]
async fn only_a_session_for_long_work_waits_for_a_huge_reply() {
    for is_kept_alive in [false, true] {
        let (mut session, mut server) = connected(1 << 16).await;
        if is_kept_alive {
            session.keep_alive(Duration::from_secs(1));
        }
        server.write_i32(MAX_REPLY_SIZE + 1).await.unwrap();
        let error = session.sync("/").await.unwrap_err();
        assert_eq!(
            matches!(error, SessionError::DeadlinePassed { .. }),
            is_kept_alive,
            "{error}"
        );
    }
}
