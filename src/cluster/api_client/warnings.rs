//! Parses and deduplicates the API server's `Warning:` headers (RFC 7234 §5.5), and keeps the time
//! of its `Date:` header.
//! Holds the tolerance for clock skew, and the deprecation warning that is hidden from users.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::PoisonError;

use http::HeaderMap;
use http::header::DATE;
use http::header::WARNING;
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;

/// Latency and rounding explain a difference between two clocks of up to this many seconds.
const CLOCK_TOLERANCE: i64 = 5;

/// The start of a warning that users cannot act on: `adopt` writes Endpoints for kube-dns.
const ENDPOINTS_DEPRECATION: &str = "v1 Endpoints is deprecated";

/// The warnings from all requests of a client. Clones share the list.
#[derive(Clone, Debug, Default)]
pub struct Warnings(Arc<Mutex<WarningLog>>);

#[derive(Debug, Default)]
struct WarningLog {
    seen: HashSet<String>,
    pending: Vec<String>,
    clock_offset: i64,
}

impl Warnings {
    /// Returns the warnings received since the last call. Each text is returned once per client.
    pub fn drain(&self) -> Vec<String> {
        std::mem::take(&mut self.lock().pending)
    }

    /// The seconds by which the API server's clock was ahead of this machine's in its last response.
    pub(crate) fn clock_offset(&self) -> i64 {
        self.lock().clock_offset
    }

    /// Records the warnings and the date in response headers.
    pub(crate) fn record(&self, headers: &HeaderMap) {
        if let Some(Ok(date)) = headers
            .get(DATE)
            .map(|it| DateTimeParser::new().parse_timestamp(it))
        {
            let offset = date.as_second() - Timestamp::now().as_second();
            self.lock().clock_offset = if offset.abs() <= CLOCK_TOLERANCE {
                0
            } else {
                offset
            };
        }
        for value in headers.get_all(WARNING) {
            let mut rest = value.to_str().unwrap_or_default();
            while let Some((text, after)) = parse_warning(rest) {
                self.add(text);
                rest = after;
            }
        }
    }

    fn add(&self, text: String) {
        let mut heard = self.lock();
        if !text.starts_with(ENDPOINTS_DEPRECATION) && heard.seen.insert(text.clone()) {
            heard.pending.push(text);
        }
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, WarningLog> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Parses `299 - "text"`, the only form that an API server sends. Returns the text and the input
/// after the next comma.
fn parse_warning(value: &str) -> Option<(String, &str)> {
    let (_, quoted) = value.trim_start().strip_prefix("299 ")?.split_once('"')?;
    let mut text = String::new();
    let mut chars = quoted.chars();
    loop {
        match chars.next()? {
            '"' => return Some((text, chars.as_str().trim_start_matches([',', ' ']))),
            '\\' => text.push(chars.next()?),
            char => text.push(char),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(value: &str, expected: Option<&str>) {
        let text = parse_warning(value).map(|(text, _)| text);
        assert_eq!(text.as_deref(), expected, "{value}");
    }

    #[test]
    fn the_text_is_what_is_quoted() {
        check(
            r#"299 - "v1 Endpoints is deprecated""#,
            Some("v1 Endpoints is deprecated"),
        );
        check(r#"299 - "say \"a\" and \\""#, Some(r#"say "a" and \"#));
        check(r#"199 - "not from an API server""#, None);
        check(r#"299 - "cut off"#, None);
        check("", None);
    }

    #[test]
    fn each_warning_is_returned_once() {
        let warnings = Warnings::default();
        let mut headers = HeaderMap::new();
        headers.append(WARNING, r#"299 - "a""#.parse().unwrap());
        headers.append(WARNING, r#"299 - "b", 299 - "c""#.parse().unwrap());
        warnings.clone().record(&headers);
        warnings.record(&headers);
        assert_eq!(warnings.drain(), ["a", "b", "c"]);
        warnings.record(&headers);
        assert!(warnings.drain().is_empty());
    }
}
