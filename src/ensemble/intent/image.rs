//! Parses container image references (`distribution/reference`):
//! `[HOST[:PORT]/]PATH[:TAG][@DIGEST]`.
//! It also lists the images that are incompatible with the official one, and detects unpinned tags.

/// ZooKeeper images that are configured differently from the official one.
const INCOMPATIBLE_IMAGES: &[&str] = &[
    "bitnami/zookeeper",
    "bitnamilegacy/zookeeper",
    "bitnamisecure/zookeeper",
    "confluentinc/cp-zookeeper",
];

/// The length of a SHA-256 digest in hexadecimal digits.
const SHA256_HEX_LEN: usize = 64;

const MAX_TAG_LEN: usize = 128;

/// Whether `image` is a syntactically valid reference.
pub(crate) fn is_valid(image: &str) -> bool {
    let (named, tag, digest) = split_reference(image);
    let (host, path) = match named.split_once('/') {
        Some((host, path)) if is_host(host) => (Some(host), path),
        _ => (None, named),
    };
    let in_host = |c: char| c.is_ascii_alphanumeric() || "-.:[]_".contains(c);
    host.is_none_or(|host| host.chars().all(in_host))
        && path.split('/').all(is_path_component)
        && tag.is_none_or(is_tag)
        && digest.is_none_or(is_digest)
}

/// Whether the image is known to be configured differently from the official one.
pub(crate) fn is_incompatible(image: &str) -> bool {
    let (named, ..) = split_reference(image);
    INCOMPATIBLE_IMAGES.iter().any(|other| {
        let before = named.strip_suffix(other);
        before.is_some_and(|before| before.is_empty() || before.ends_with('/'))
    })
}

/// Whether the image has no digest, and either no tag, `latest` or that of a whole release line.
pub(crate) fn is_unpinned(image: &str) -> bool {
    let (_, tag, digest) = split_reference(image);
    digest.is_none()
        && (matches!(tag, None | Some("latest"))
            || release(image).is_some_and(|it| it.matches('.').count() == 1))
}

/// Returns the release or release line with which the tag begins, such as `3.9`. A company may number
/// its image itself, so outside the official repository only 3.4 and later 3.x count.
pub(crate) fn release(image: &str) -> Option<&str> {
    let numbers = tag(image)?
        .split(|it: char| it != '.' && !it.is_ascii_digit())
        .next()?;
    let mut parts = numbers.split('.').map(|it| it.parse::<u8>().ok());
    let line = (parts.next()??, parts.next()??);
    (is_official(image) || matches!(line, (3, 4..))).then_some(numbers)
}

/// Whether `image` is `original` in another registry or with its digest, as admission policies write it.
pub(crate) fn is_mirror_of(image: &str, original: &str) -> bool {
    let [
        (path, tag, digest),
        (original_path, original_tag, original_digest),
    ] = [image, original].map(split_reference);
    path.rsplit('/').next() == original_path.rsplit('/').next()
        && tag == original_tag
        && original_digest.is_none_or(|it| digest == Some(it))
        && is_incompatible(image) == is_incompatible(original)
}

/// Whether `image` is the short or fully qualified name of the official image.
pub(crate) fn is_official(image: &str) -> bool {
    let (named, ..) = split_reference(image);
    let path = named.strip_prefix("docker.io/").unwrap_or(named);
    path.strip_prefix("library/").unwrap_or(path) == "zookeeper"
}

/// An image's tag, without a digest.
pub(crate) fn tag(image: &str) -> Option<&str> {
    split_reference(image).1
}

/// Returns the same repository with `release` as its tag.
pub(crate) fn with_tag(image: &str, release: &str) -> String {
    format!("{}:{release}", split_reference(image).0)
}

/// Splits a reference into repository (including the host), tag and digest.
fn split_reference(image: &str) -> (&str, Option<&str>, Option<&str>) {
    let (named, digest) = match image.split_once('@') {
        Some((named, digest)) => (named, Some(digest)),
        None => (image, None),
    };
    match named.rsplit_once(':') {
        Some((path, tag)) if !tag.contains('/') => (path, Some(tag), digest),
        _ => (named, None, digest),
    }
}

/// The first component is a host if it cannot be a path component.
fn is_host(text: &str) -> bool {
    text == "localhost"
        || text.contains(['.', ':'])
        || text.contains(|c: char| c.is_ascii_uppercase())
}

/// Lower-case letters and digits, with separators between them: `.`, `_`, `__`, or any number of `-`.
fn is_path_component(text: &str) -> bool {
    let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    let between = text.split(plain).filter(|it| !it.is_empty());
    let mut separators =
        between.map(|it| [".", "_", "__"].contains(&it) || it.chars().all(|c| c == '-'));
    text.starts_with(plain) && text.ends_with(plain) && separators.all(|is_one| is_one)
}

fn is_tag(text: &str) -> bool {
    let word = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let all = text.chars().all(|c| word(c) || c == '.' || c == '-');
    text.starts_with(word) && all && text.len() <= MAX_TAG_LEN
}

fn is_digest(text: &str) -> bool {
    let hex = |digits: &str| {
        digits
            .chars()
            .all(|c| c.is_ascii_digit() || ('a'..='f').contains(&c))
    };
    match text.split_once(':') {
        Some(("sha256", digits)) => digits.len() == SHA256_HEX_LEN && hex(digits),
        Some((kind, digits)) => {
            is_path_component(kind) && SHA256_HEX_LEN / 2 <= digits.len() && hex(digits)
        }
        None => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_release_from_the_same_place() {
        for (image, other) in [
            (
                "r:5000/zk/zookeeper:latest@sha256:0",
                "r:5000/zk/zookeeper:3.9.5",
            ),
            ("zookeeper", "zookeeper:3.9.5"),
        ] {
            assert_eq!(with_tag(image, "3.9.5"), other);
        }
    }

    #[test]
    fn names_of_images() {
        let digest = format!("zookeeper@sha256:{}", "0f".repeat(32));
        let both = format!("zookeeper:3.9.5@sha256:{}", "0f".repeat(32));
        for image in [
            "zookeeper",
            "zookeeper:3.9.5",
            "library/zookeeper:3.9",
            "localhost/zk",
            "localhost:5000/a/b-c/d__e.f:X_1",
            "Registry.example.com/zk:1",
            "10.0.0.1:5000/zk",
            "a---b:1",
            &digest,
            &both,
        ] {
            assert!(is_valid(image), "{image}");
        }
        let long = format!("zookeeper:{}", "a".repeat(129));
        for image in [
            "",
            " ",
            "Zookeeper:3.9",
            "Zookeeper",
            "zookeeper:",
            "zookeeper:-1",
            "zookeeper:3 9",
            "zookeeper@sha256:abc",
            "zookeeper@",
            "a//b",
            "/zookeeper",
            "zookeeper/",
            "a..b",
            "a___b",
            "-a",
            "a/B:1",
            "zookeeper\n",
            &long,
        ] {
            assert!(!is_valid(image), "{image}");
        }
    }

    #[test]
    fn their_tags() {
        assert_eq!(tag("r:5000/zookeeper:3.9@sha256:0"), Some("3.9"));
        assert_eq!(tag("r:5000/zookeeper"), None);
        assert_eq!(tag("zookeeper@sha256:0"), None);
    }

    #[test]
    fn images_that_are_configured_otherwise() {
        for image in [
            "bitnami/zookeeper",
            "docker.io/bitnami/zookeeper:3.9",
            "r:5000/bitnamilegacy/zookeeper@sha256:x",
        ] {
            assert!(is_incompatible(image), "{image}");
        }
        for image in ["zookeeper:3.9.5", "mybitnami/zookeeper", "bitnami/kafka"] {
            assert!(!is_incompatible(image), "{image}");
        }
    }
}
