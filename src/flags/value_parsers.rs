//! Parses and validates flag values, such as ensemble names, namespaces and images. It has the
//! minimum supported ZooKeeper version.

use std::num::NonZeroU32;
use std::time::Duration;

use crate::cluster::fault::config_error::NOT_A_NAMESPACE;
use crate::ensemble::EnsembleName;
use crate::ensemble::Version;
use crate::ensemble::chroot::Chroot;
use crate::ensemble::chroot::InvalidChroot;
use crate::ensemble::duration::duration;
use crate::ensemble::intent::image;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::name::InvalidName;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;
use crate::ensemble::settings::servers::IMAGE;
use crate::error::Error;
use crate::error::Kind;
use crate::text::text;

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

/// Like `ensemble_or_member`, for a NAME whose default is `EnsembleName::SOLE`.
pub(crate) fn ensemble_member_or_sole(text: &str) -> Result<EnsembleName, InvalidName> {
    match text {
        EnsembleName::SOLE => Ok(EnsembleName::third_party(text)),
        _ => ensemble_or_member(text),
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

/// Unlike for `--namespace`, an empty value is an error, so that an unset variable misplaces no secret.
pub(crate) fn secret_namespace(text: &str) -> Result<String, &'static str> {
    if text.is_empty() {
        return Err("expected the name of a namespace");
    }
    namespace(text)
}

pub(crate) fn at_least_one(text: &str) -> Result<NonZeroU32, &'static str> {
    text.parse().map_err(|_| "expected a number, 1 or more")
}

/// Validates the syntax of an image reference.
pub(crate) fn check_image(image: &str) -> Result<(), Error> {
    if !image::is_valid(image) {
        return Err(
            Error::new(Kind::Usage, format!("{image:?} is not a valid image name"))
                .hint(text!("for example {}", IMAGE.set(DEFAULT_IMAGE))),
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
    Err(Error::new(Kind::Refused, text).hint(text!("for example {}", IMAGE.set(DEFAULT_IMAGE))))
}

pub(crate) fn dns_name(text: &str) -> Result<String, String> {
    if labels::is_object_name(text) {
        return Ok(text.to_owned());
    }
    Err("expected a DNS name, such as cluster.local".to_owned())
}

/// Parses a non-zero [`duration`].
pub(crate) fn probe_timeout(text: &str) -> Result<Duration, String> {
    match duration(text)? {
        Duration::ZERO => Err("a server needs more than zero time to answer".to_owned()),
        some => Ok(some),
    }
}

/// Parses a non-negative integer.
pub(crate) fn count(text: &str) -> Result<u32, String> {
    text.parse()
        .map_err(|_| "expected a number, 0 or more".to_owned())
}
