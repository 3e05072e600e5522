//! Parses a duration as kubectl's flags write it, such as that of `--timeout`, up to a maximum.

use std::time::Duration;

use jiff::SignedDuration;
use jiff::Span;
use jiff::SpanRelativeTo;

/// Parses `90s`, `1h30m` or `7d`, where a day has 24 hours. As in kubectl, every number but 0 needs
/// a unit.
///
/// # Errors
/// Fails if the duration is malformed or negative.
pub fn duration(text: &str) -> Result<Duration, String> {
    if text == "0" {
        return Ok(Duration::ZERO);
    }
    let with_days = |_| {
        text.parse::<Span>()?
            .to_duration(SpanRelativeTo::days_are_24_hours())
    };
    let parsed = text
        .parse::<SignedDuration>()
        .or_else(with_days)
        .map_err(|_| not_a_duration(text))?;
    let duration = Duration::try_from(parsed).map_err(|_| "a duration must not be negative")?;
    Ok(duration.min(MAX_DURATION))
}

/// A hundred years. A much longer duration would overflow when it is added to the current time.
const MAX_DURATION: Duration = Duration::from_secs(100 * 365 * 24 * 60 * 60);

fn not_a_duration(text: &str) -> String {
    if text.starts_with(|c: char| c.is_ascii_digit()) && text.ends_with(char::is_alphabetic) {
        return "the units of a duration are d, h, m, s and ms, in this order: 90s, 1h30m, 7d"
            .to_owned();
    }
    "a duration needs a unit: 90s, 5m, 1h30m".to_owned()
}
