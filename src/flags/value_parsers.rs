//! Parsers and validators for flag values.

use std::num::NonZeroU32;
use std::time::Duration;

use jiff::SignedDuration;
use jiff::Span;
use jiff::SpanRelativeTo;

use crate::cluster::fault::config_error::NOT_A_NAMESPACE;
use crate::ensemble::EnsembleName;
use crate::ensemble::Version;
use crate::ensemble::chroot::Chroot;
use crate::ensemble::chroot::InvalidChroot;
use crate::ensemble::intent::image;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::name::InvalidName;
use crate::ensemble::intent::network_policy::parse_cidr;
use crate::ensemble::intent::placement::Toleration;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;
use crate::ensemble::settings::servers::IMAGE;
use crate::error::Error;
use crate::error::Kind;

/// A user id, or none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct User(pub Option<i64>);

/// Parses `zk`, or `ensemble/zk` as printed by `-o name`.
pub(crate) fn ensemble(text: &str) -> Result<EnsembleName, InvalidName> {
    text.strip_prefix("ensemble/").unwrap_or(text).parse()
}

/// Parses an ensemble name for read-only verbs. A third-party ensemble may have any object name.
pub(crate) fn any_ensemble(text: &str) -> Result<EnsembleName, InvalidName> {
    let name = text.strip_prefix("ensemble/").unwrap_or(text);
    match ensemble(name) {
        // A workload with a longer name has no pods, because the name does not fit into a label.
        Err(_) if labels::is_object_name(name) && name.len() <= 63 => {
            Ok(EnsembleName::third_party(name))
        }
        read => read,
    }
}

/// Like `any_ensemble`, and also accepts `pod/NAME` and `statefulset/NAME`.
/// `member_lookup::resolve` replaces those with the name of their ensemble.
pub(crate) fn ensemble_or_member(text: &str) -> Result<EnsembleName, InvalidName> {
    match text
        .split_once('/')
        .filter(|(_, name)| labels::is_object_name(name))
    {
        Some(("pod" | "pods" | "po", name)) => {
            Ok(EnsembleName::third_party(&format!("pod/{name}")))
        }
        Some((
            "statefulset" | "statefulsets" | "sts" | "statefulset.apps" | "statefulsets.apps",
            name,
        )) => Ok(EnsembleName::third_party(&format!("statefulset/{name}"))),
        _ => any_ensemble(text),
    }
}

/// Parses the path of a subtree, which may end in a slash.
pub(crate) fn subtree(text: &str) -> Result<Chroot, InvalidChroot> {
    let trimmed = text.strip_suffix('/').filter(|it| 1 < it.len());
    trimmed.unwrap_or(text).parse()
}

/// Parses a namespace. As in kubectl, an empty value means unspecified.
pub(crate) fn namespace(text: &str) -> Result<String, &'static str> {
    let is_one = text.is_empty() || labels::is_namespace(text);
    is_one.then(|| text.to_owned()).ok_or(NOT_A_NAMESPACE)
}

pub(crate) fn at_least_one(text: &str) -> Result<NonZeroU32, &'static str> {
    text.parse().map_err(|_| "expected a number, 1 or more")
}

/// Validates the syntax of an image reference.
pub(crate) fn check_image(image: &str) -> Result<(), Error> {
    if !image::is_valid(image) {
        return Err(
            Error::new(Kind::Usage, format!("{image:?} is not a valid image name"))
                .hint(format!("for example {}", IMAGE.set(DEFAULT_IMAGE))),
        );
    }
    Ok(())
}

/// The oldest supported release. Older ones are unmaintained and lack features that the start
/// script needs.
const MIN_VERSION: Version = Version(3, 8, 0);

/// Rejects an image whose ZooKeeper release is too old.
pub(crate) fn check_release(image: &str) -> Result<(), Error> {
    // The tag of a whole release line, `3.7` or `3.7-temurin`, stands for its last release.
    let old = image::release(image).unwrap_or_default();
    let line = format!("{old}.99").parse().ok();
    if Version::of_image(image)
        .or(line)
        .is_none_or(|to| MIN_VERSION <= to)
    {
        return Ok(());
    }
    let text = format!(
        "ZooKeeper {old} is too old: its release line gets no more fixes, and has known defects that lose data and were fixed later"
    );
    Err(Error::new(Kind::Refused, text).hint(format!("for example {}", IMAGE.set(DEFAULT_IMAGE))))
}

/// A key and its new value. `None` removes the key, as in `kubectl label`.
pub(crate) type Edit = (String, Option<String>);

/// Parses `KEY=VALUE` or `KEY-` with a valid label or annotation key.
pub(crate) fn key_value(text: &str) -> Result<Edit, String> {
    let (key, value) = match (text.split_once('='), text.strip_suffix('-')) {
        (Some((key, value)), _) => (key, Some(value.to_owned())),
        (None, Some(key)) => (key, None),
        (None, None) => ("", None),
    };
    if key.is_empty() {
        Err("expected KEY=VALUE".to_owned())
    } else {
        Ok((label_key(key)?, value))
    }
}

/// Parses `KEY=VALUE` or `KEY-` with a valid label key and value.
pub(crate) fn label(text: &str) -> Result<Edit, String> {
    let (key, value) = key_value(text)?;
    let may_be = |value: &String| value.is_empty() || labels::is_label_value(value);
    match value.as_ref().filter(|value| !may_be(value)) {
        None => Ok((key, value)),
        Some(value) => Err(format!(
            "{value:?} is not a valid label value: at most 63 letters, digits, '-', '_' and '.'"
        )),
    }
}

/// Parses an annotation edit, rejecting the plugin's own prefix.
pub(crate) fn annotation(text: &str) -> Result<Edit, String> {
    if text.starts_with("kubectl-zk/") {
        Err("annotations that begin with kubectl-zk/ are reserved for the plugin".to_owned())
    } else {
        key_value(text)
    }
}

pub(crate) fn object_name(text: &str) -> Result<String, String> {
    if labels::is_object_name(text) {
        Ok(text.to_owned())
    } else {
        Err("an object name may contain only lower-case letters, digits, '-' and '.'".to_owned())
    }
}

pub(crate) fn label_key(text: &str) -> Result<String, String> {
    if labels::is_label_key(text) {
        Ok(text.to_owned())
    } else {
        Err(format!(
            "{text:?} is not a valid key: use [DOMAIN/]NAME, a name of at most 63 letters, digits, '-', '_' and '.'"
        ))
    }
}

pub(crate) fn cidr(text: &str) -> Result<String, String> {
    parse_cidr(text)
        .map(|_| text.to_owned())
        .ok_or_else(|| "expected a CIDR, such as 10.0.0.0/8".to_owned())
}

pub(crate) fn dns_name(text: &str) -> Result<String, String> {
    if labels::is_object_name(text) {
        return Ok(text.to_owned());
    }
    Err("expected a DNS name, such as cluster.local".to_owned())
}

/// `KEY`, `KEY=VALUE`, `KEY:EFFECT`, `KEY=VALUE:EFFECT`, `*` or `*:EFFECT`.
pub(crate) fn toleration(text: &str) -> Result<Toleration, String> {
    let (taint, effect) = match text.split_once(':') {
        Some((taint, effect)) => (taint, Some(effect)),
        None => (text, None),
    };
    if effect
        .is_some_and(|effect| !["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect))
    {
        return Err("the effect must be NoSchedule, PreferNoSchedule or NoExecute".to_owned());
    }
    let (key, value) = taint
        .split_once('=')
        .map_or((taint, None), |(key, value)| (key, Some(value)));
    if key.is_empty() {
        return Err("a taint needs a key".to_owned());
    }
    Ok(Toleration {
        key: (taint != "*").then(|| key.to_owned()),
        value: value.map(str::to_owned),
        effect: effect.map(str::to_owned),
    })
}

/// A user id, or `none`.
pub(crate) fn user(text: &str) -> Result<User, String> {
    match text {
        "none" => Ok(User(None)),
        "0" => Err("ZooKeeper must not run as root".to_owned()),
        _ => text
            .parse()
            .ok()
            .filter(|uid| 0 < *uid)
            .map(|uid| User(Some(uid)))
            .ok_or_else(|| "expected a user id or none".to_owned()),
    }
}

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

/// Parses a non-zero [`duration`].
pub(crate) fn probe_timeout(text: &str) -> Result<Duration, String> {
    match duration(text)? {
        Duration::ZERO => Err("a server needs more than zero time to answer".to_owned()),
        some => Ok(some),
    }
}

/// Whole seconds. The upper limit leaves a server half of its pod's grace period to stop.
pub(crate) fn shutdown_delay(text: &str) -> Result<u32, String> {
    let delay = duration(text)?;
    u32::try_from(delay.as_secs())
        .ok()
        .filter(|seconds| delay.subsec_nanos() == 0 && (1..=30).contains(seconds))
        .ok_or_else(|| "expected whole seconds from 1s to 30s".to_owned())
}

/// Parses a non-negative integer.
pub(crate) fn count(text: &str) -> Result<u32, String> {
    text.parse()
        .map_err(|_| "expected a number, 0 or more".to_owned())
}
