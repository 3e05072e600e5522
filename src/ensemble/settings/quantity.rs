//! Parses sizes and amounts of CPU. A quantity that Kubernetes accepts but that makes no sense for its flag is refused with
//! its likely meaning. Stored quantities do not pass through here, so they stay readable.

use crate::ensemble::Quantity;

/// Parses the size of a disk.
pub(crate) fn storage(text: &str) -> Result<Quantity, String> {
    size(text, 1024)
}

/// Parses an amount of memory.
pub(crate) fn memory(text: &str) -> Result<Quantity, String> {
    size(text, 128)
}

/// A number without a unit probably means Gi if it is below `mebibytes_from`, and Mi otherwise.
fn size(text: &str, mebibytes_from: i128) -> Result<Quantity, String> {
    let (number, unit) = split(text);
    let size = text.parse::<Quantity>().map_err(|error| {
        let unit = unit.trim().to_ascii_uppercase();
        match unit.trim_end_matches('B').trim_end_matches('I') {
            prefix @ ("M" | "G" | "T") if number.parse::<Quantity>().is_ok() => {
                format!("Kubernetes does not write sizes this way; did you mean {number}{prefix}i?")
            }
            _ => error.to_string(),
        }
    })?;
    if size.mebibytes() > 0 {
        return Ok(size);
    }
    Err(match unit {
        "m" => format!("in Kubernetes, m means a thousandth of a byte; did you mean {number}Mi?"),
        "" => {
            let likely = if size.units() < mebibytes_from {
                "Gi"
            } else {
                "Mi"
            };
            format!("a number without a unit means bytes; did you mean {number}{likely}?")
        }
        _ => "that is less than 1Mi; use a size such as 512Mi or 8Gi".to_owned(),
    })
}

/// Parses a CPU request. Zero stands for no request, and is never stored.
pub(crate) fn cpu_request(text: &str) -> Result<Quantity, String> {
    match text {
        "0" | "0m" | "none" => Ok(Quantity::from_millis(0)),
        amount => cpu(amount),
    }
}

/// Parses an amount of CPU.
pub(crate) fn cpu(text: &str) -> Result<Quantity, String> {
    const UNITS: &str = "CPU is measured in cores or thousandths of a core";
    let Ok(cpu) = text.parse() else {
        return Err(format!("{UNITS}, such as 2, 0.5 or 500m"));
    };
    let (number, unit) = split(text);
    if unit == "m" || !unit.ends_with(char::is_alphabetic) {
        return Ok(cpu);
    }
    let likely = if unit.starts_with('M') { "m" } else { "" };
    Err(format!(
        "{UNITS}, not in {unit}; did you mean {number}{likely}?"
    ))
}

fn split(text: &str) -> (&str, &str) {
    let end = text.find(|c: char| !c.is_ascii_digit() && c != '.');
    text.split_at(end.unwrap_or(text.len()))
}
