//! The server side of the session wire protocol, for the requests that the plugin sends. `tree`
//! executes them.

use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::DuplexStream;

pub(crate) const CREATE: i32 = 1;
pub(crate) const DELETE: i32 = 2;
const EXISTS: i32 = 3;
const GET_DATA: i32 = 4;
pub(crate) const SET_DATA: i32 = 5;
const GET_ACL: i32 = 6;
const SET_ACL: i32 = 7;
const SYNC: i32 = 9;
const GET_CHILDREN: i32 = 12;
const MULTI: i32 = 14;
const RECONFIG: i32 = 16;
const AUTH: i32 = 100;
const DESCENDANTS: i32 = 104;
const WHO_AM_I: i32 = 107;
const CLOSE: i32 = -11;

/// A decoded session request.
struct Request {
    xid: i32,
    kind: i32,
    path: String,
}

/// Opens a session whose length prefix `first` was already read, and serves it until it closes.
/// `heard` handles each request.
pub(crate) async fn serve(
    first: [u8; 4],
    stream: &mut DuplexStream,
    mut heard: impl FnMut(&str) -> Option<Vec<u8>>,
) {
    let Some(_) = body(first, stream).await else {
        return;
    };
    send(stream, &opened()).await;
    let mut length = [0; 4];
    while stream.read_exact(&mut length).await.is_ok() {
        let Some(body) = body(length, stream).await else {
            return;
        };
        let request = Request::read(&body);
        // Simulate a lost response by dropping the connection.
        let Some(answer) = heard(&request.to_string()) else {
            return;
        };
        send(stream, &request.answered(&answer)).await;
        if request.kind == CLOSE {
            return;
        }
    }
}

/// Decodes a frame's body. Returns the request as text, and the start of its response.
pub(crate) fn read(body: &[u8]) -> (String, Vec<u8>) {
    let request = Request::read(body);
    (request.to_string(), request.answered(&[]))
}

/// Prefixes a body with its length.
pub(crate) fn framed(body: &[u8]) -> Vec<u8> {
    let length = i32::try_from(body.len()).unwrap().to_be_bytes();
    [&length[..], body].concat()
}

impl Request {
    fn answered(&self, answer: &[u8]) -> Vec<u8> {
        [&self.xid.to_be_bytes()[..], answer].concat()
    }

    fn read(body: &[u8]) -> Self {
        let int = |at: usize| i32::from_be_bytes(body[at..at + 4].try_into().unwrap());
        let kind = int(4);
        let path = match kind {
            CREATE | DELETE | EXISTS | SYNC | GET_DATA | GET_ACL | GET_CHILDREN | DESCENDANTS => {
                string(body, 8).0
            }
            SET_ACL => new_acl(body),
            MULTI => together(body),
            RECONFIG => change(body),
            _ => String::new(),
        };
        Self {
            xid: int(0),
            kind,
            path,
        }
    }
}

/// Decodes a string and returns it with the next offset. Null becomes the empty string.
fn string(body: &[u8], at: usize) -> (String, usize) {
    let length = i32::from_be_bytes(body[at..at + 4].try_into().unwrap());
    let end = at + 4 + usize::try_from(length).unwrap_or(0);
    (String::from_utf8(body[at + 4..end].to_vec()).unwrap(), end)
}

/// Decodes a `multi` to one line per operation: `create /a=DATA`, `set /a=DATA`, `delete /a`.
fn together(body: &[u8]) -> String {
    let int = |at: usize| i32::from_be_bytes(body[at..at + 4].try_into().unwrap());
    let (mut lines, mut at) = (Vec::new(), 8);
    // The `done` flag is set after the last operation.
    while body[at + 4] == 0 {
        let kind = int(at);
        let (path, end) = string(body, at + 9);
        if kind == DELETE {
            lines.push(format!("delete {path}"));
            at = end + 4;
            continue;
        }
        let (data, mut end) = string(body, end);
        let word = if kind == CREATE { "create" } else { "set" };
        lines.push(format!("{word} {path}={data}"));
        if kind == CREATE {
            let count = int(end);
            end += 4;
            for _ in 0..count {
                let (_, scheme) = string(body, end + 4);
                end = string(body, scheme).1;
            }
        }
        at = end + 4;
    }
    lines.join("\n")
}

/// Decodes a `setACL` to `PATH SCHEME:ID…`.
fn new_acl(body: &[u8]) -> String {
    let (path, end) = string(body, 8);
    let (mut words, mut at) = (vec![path], end + 4);
    // Only the version follows the last entry.
    while at + 4 < body.len() {
        let (scheme, end) = string(body, at + 4);
        let (id, end) = string(body, end);
        words.push(format!("{scheme}:{id}"));
        at = end;
    }
    words.join(" ")
}

/// Decodes a `reconfig` to `JOINING|LEAVING|VERSION`.
fn change(body: &[u8]) -> String {
    let (joining, at) = string(body, 8);
    let (leaving, at) = string(body, at);
    let (_, at) = string(body, at);
    let version = i64::from_be_bytes(body[at..at + 8].try_into().unwrap());
    format!("{joining}|{leaving}|{version}")
}

/// `create /a`
impl std::fmt::Display for Request {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.kind {
            CREATE => write!(f, "create {}", self.path),
            DELETE => write!(f, "delete {}", self.path),
            RECONFIG => write!(f, "reconfig {}", self.path),
            WHO_AM_I => f.write_str("whoami"),
            AUTH => f.write_str("auth"),
            EXISTS => write!(f, "exists {}", self.path),
            SYNC => write!(f, "sync {}", self.path),
            GET_DATA => write!(f, "get {}", self.path),
            GET_ACL => write!(f, "acl {}", self.path),
            SET_ACL => write!(f, "setacl {}", self.path),
            GET_CHILDREN => write!(f, "children {}", self.path),
            DESCENDANTS => write!(f, "descendants {}", self.path),
            MULTI => write!(f, "multi {}", self.path),
            CLOSE => f.write_str("close"),
            other => panic!("request {other}"),
        }
    }
}

async fn body(length: [u8; 4], stream: &mut DuplexStream) -> Option<Vec<u8>> {
    let mut body = vec![0; usize::try_from(i32::from_be_bytes(length)).ok()?];
    stream.read_exact(&mut body).await.ok()?;
    Some(body)
}

async fn send(stream: &mut DuplexStream, body: &[u8]) {
    // The client may have disconnected.
    let _ = stream.write_all(&framed(body)).await;
}

/// Protocol 0, ten seconds, session 1, a password of 16 bytes, not read-only.
pub(crate) fn opened() -> Vec<u8> {
    let numbers = [&0_i32.to_be_bytes()[..], &10_000_i32.to_be_bytes()];
    let session = [&1_i64.to_be_bytes()[..], &16_i32.to_be_bytes(), &[0; 16]];
    [numbers.concat(), session.concat(), vec![0]].concat()
}

pub(crate) fn reply(error: i32, body: &[u8]) -> Vec<u8> {
    [
        &0x1_0000_0005_i64.to_be_bytes()[..],
        &error.to_be_bytes(),
        body,
    ]
    .concat()
}

pub(crate) fn text(text: &str) -> Vec<u8> {
    let length = i32::try_from(text.len()).unwrap().to_be_bytes();
    [&length[..], text.as_bytes()].concat()
}
