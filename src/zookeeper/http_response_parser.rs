//! Finds the status, the headers and the body in the bytes of an HTTP/1.1 response.

use httparse::Header;
use httparse::Status;

/// The maximum number of header fields in a response.
const MAX_HEADERS: usize = 128;

/// An HTTP response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Response {
    /// The status code.
    pub(crate) status: u16,
    /// The unparsed `Date` header (RFC 9110).
    pub(crate) date: Option<String>,
    /// The body, chunks joined.
    pub(crate) body: Vec<u8>,
}

/// The input is not a valid HTTP response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not an HTTP response: {0}")]
pub(crate) struct NotHttp(&'static str);

/// The framing of a body.
enum Body {
    Length(usize),
    Chunked,
    UntilEnd,
}

/// Parses a response, or returns `None` if more input is needed.
///
/// If the stream has `ended`, an incomplete response is an error.
pub(crate) fn response(bytes: &[u8], ended: bool) -> Result<Option<Response>, NotHttp> {
    let read = read(bytes, ended)?;
    match (read, ended) {
        (None, true) => Err(NotHttp("the stream ended in the middle of it")),
        (read, _) => Ok(read),
    }
}

/// The status line and the header fields of a response.
pub(crate) struct Head<'a> {
    status: u16,
    fields: Vec<Header<'a>>,
}

impl Head<'_> {
    /// Returns the value of a header field.
    pub(crate) fn field(&self, name: &str) -> Option<&str> {
        let mut fields = self.fields.iter();
        let field = fields.find(|it| it.name.eq_ignore_ascii_case(name))?;
        std::str::from_utf8(field.value).ok()
    }
}

/// Splits the input into the head and the start of the body. Returns `None` if the head is
/// incomplete.
pub(crate) fn head(bytes: &[u8]) -> Result<Option<(Head<'_>, &[u8])>, NotHttp> {
    let mut fields = [httparse::EMPTY_HEADER; MAX_HEADERS];
    let mut parsed = httparse::Response::new(&mut fields);
    let progress = parsed.parse(bytes).map_err(|error| match error {
        httparse::Error::Version | httparse::Error::Status => NotHttp("it has no status line"),
        httparse::Error::TooManyHeaders => NotHttp("it has too many headers"),
        _ => NotHttp("its head is malformed"),
    })?;
    let (Status::Complete(end), Some(status)) = (progress, parsed.code) else {
        return Ok(None);
    };
    let (text, rest) = bytes.split_at(end);
    std::str::from_utf8(text).map_err(|_| NotHttp("its head is not text"))?;
    let fields = parsed.headers.to_vec();
    Ok(Some((Head { status, fields }, rest)))
}

fn read(bytes: &[u8], ended: bool) -> Result<Option<Response>, NotHttp> {
    // On a reused connection, the end of the previous chunked response can arrive late.
    let Some((head, rest)) = head(bytes.trim_ascii_start())? else {
        return Ok(None);
    };
    let body = match framing(&head)? {
        Body::Length(length) => rest.get(..length).map(<[u8]>::to_vec),
        Body::Chunked => dechunk(rest)?,
        Body::UntilEnd => ended.then(|| rest.to_vec()),
    };
    let status = head.status;
    let date = head.field("date").map(str::to_owned);
    Ok(body.map(|body| Response { status, date, body }))
}

fn framing(head: &Head<'_>) -> Result<Body, NotHttp> {
    let coding = head.field("transfer-encoding");
    match (coding, head.field("content-length")) {
        (Some(coding), _) if coding.eq_ignore_ascii_case("chunked") => Ok(Body::Chunked),
        (Some(_), _) => Err(NotHttp("its transfer encoding is unknown")),
        (None, Some(length)) => length
            .parse()
            .map(Body::Length)
            .map_err(|_| NotHttp("its length is not a number")),
        (None, None) => Ok(Body::UntilEnd),
    }
}

/// Decodes a chunked body, or returns `None` if the final empty chunk is missing. Does not wait for
/// trailers.
fn dechunk(mut rest: &[u8]) -> Result<Option<Vec<u8>>, NotHttp> {
    let mut body = Vec::new();
    while let Some((start, length)) = chunk_start(rest)? {
        rest = &rest[start..];
        if length == 0 {
            return Ok(Some(body));
        }
        let Some((chunk, after)) = rest.split_at_checked(length) else {
            break;
        };
        body.extend_from_slice(chunk);
        let Some((mark, after)) = after.split_first_chunk::<2>() else {
            break;
        };
        if mark != b"\r\n" {
            return Err(NotHttp("a chunk does not end where it should"));
        }
        rest = after;
    }
    Ok(None)
}

/// Returns the offset and the length of a chunk's data, or `None` if its first line is incomplete.
fn chunk_start(bytes: &[u8]) -> Result<Option<(usize, usize)>, NotHttp> {
    // httparse reads a line without digits as the final chunk, which would truncate the body.
    let has_digits = bytes.first().is_some_and(u8::is_ascii_hexdigit);
    match httparse::parse_chunk_size(bytes) {
        Ok(Status::Partial) => Ok(None),
        Ok(Status::Complete((start, length))) if has_digits => {
            Ok(Some((start, usize::try_from(length).unwrap_or(usize::MAX))))
        }
        _ => Err(NotHttp("a chunk's length is not a number")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const PLAIN: &str = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nbody";
    const CHUNKED: &str =
        "HTTP/1.1 500 X\r\ntransfer-encoding: Chunked\r\n\r\n2\r\nbo\r\n2;x=y\r\ndy\r\n0\r\n\r\n";

    #[track_caller]
    fn check(text: &str, status: u16, minimum: usize) {
        let bytes = text.as_bytes();
        let whole = Response {
            status,
            date: None,
            body: b"body".to_vec(),
        };
        assert_eq!(response(bytes, false), Ok(Some(whole.clone())));
        for end in 0..minimum {
            assert_eq!(response(&bytes[..end], false), Ok(None), "{end}");
            assert!(response(&bytes[..end], true).is_err(), "{end}");
        }
        assert_eq!(response(&bytes[..minimum], true), Ok(Some(whole)));
    }

    #[test]
    fn no_beginning_of_a_response_is_taken_for_it() {
        check(PLAIN, 200, PLAIN.len());
        check(CHUNKED, 500, CHUNKED.len() - 2);
    }

    #[test]
    fn without_a_length_the_end_of_the_stream_decides() {
        let bytes = b"HTTP/1.0 200 OK\r\n\r\nbody";
        assert_eq!(response(bytes, false), Ok(None));
        assert_eq!(response(bytes, true).unwrap().unwrap().body, b"body");
    }

    #[test]
    fn malformed_responses_are_rejected() {
        for text in [
            "imok\r\n\r\n",
            "HTTP/1.1 OK\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\n\r\n",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n\r\n",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nabcd",
        ] {
            assert!(response(text.as_bytes(), false).is_err(), "{text:?}");
        }
    }

    proptest! {
        #[test]
        fn no_bytes_panic(bytes: Vec<u8>, ended: bool) {
            let _ = response(&bytes, ended);
        }

        #[test]
        fn no_body_panics(body: Vec<u8>, ended: bool) {
            for head in ["Content-Length: 7", "Transfer-Encoding: chunked", "X: y"] {
                let mut bytes = format!("HTTP/1.1 200 OK\r\n{head}\r\n\r\n").into_bytes();
                bytes.extend_from_slice(&body);
                let _ = response(&bytes, ended);
            }
        }
    }
}
