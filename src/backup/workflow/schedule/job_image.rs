//! Chooses the image of a backup schedule's jobs from `--image`, the default and the existing
//! schedule, and words the notice that names it.

use crate::ensemble::intent::image;
use crate::ensemble::settings::servers::IMAGE;
use crate::text::Text;
use crate::text::text;

/// An image, and where its name comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JobImage<'a> {
    /// The value of `--image`.
    Flag(&'a str),
    /// The image of this release.
    Release(&'a str),
    /// The custom image of the existing schedule.
    Kept(&'a str),
}

impl<'a> JobImage<'a> {
    /// Returns the image for a new schedule, or `None` if `--image` is required.
    pub(crate) fn new(flag: Option<&'a str>, release: Option<&'a str>) -> Option<Self> {
        let release = release.filter(|it| !it.is_empty());
        flag.map(Self::Flag).or(release.map(Self::Release))
    }

    /// Returns the image for a schedule that runs `current`. The default replaces only another tag
    /// of its own repository, because a cluster that uses a mirror or a digest may admit nothing else.
    pub(crate) fn replacing(self, current: &'a str) -> Self {
        let Self::Release(release) = self else {
            return self;
        };
        match image::tag(current) {
            Some(tag) if image::with_tag(release, tag) == current => self,
            _ => Self::Kept(current),
        }
    }

    pub(crate) fn name(self) -> &'a str {
        let (Self::Flag(name) | Self::Release(name) | Self::Kept(name)) = self;
        name
    }

    /// Returns the message that names an image which the user did not specify.
    pub(crate) fn notice(self) -> Option<Text> {
        match self {
            Self::Flag(_) => None,
            Self::Release(name) => Some(text!("the jobs use this plugin version's image, {name}")),
            Self::Kept(name) => Some(text!(
                "the jobs keep their image, {name}; use {} to change it",
                IMAGE
            )),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RELEASE: &str = "example.com:5000/team/zk:0.2.0";

    #[test]
    fn only_a_release_has_a_default() {
        let default = |release| JobImage::new(None, release);
        assert_eq!(default(Some(RELEASE)), Some(JobImage::Release(RELEASE)));
        assert_eq!(default(None), None);
        assert_eq!(default(Some("")), None);
    }

    #[test]
    fn the_flag_overrides_the_default_and_the_existing_image() {
        for release in [None, Some(RELEASE)] {
            let image = JobImage::new(Some("own:2"), release).unwrap();
            assert_eq!(image.replacing("mirror:1"), JobImage::Flag("own:2"));
            assert_eq!(image.notice(), None);
        }
    }

    #[test]
    fn the_default_replaces_the_image_of_another_release() {
        for current in ["example.com:5000/team/zk:0.1.0", RELEASE] {
            let image = JobImage::Release(RELEASE).replacing(current);
            assert_eq!(image, JobImage::Release(RELEASE));
            assert!(image.notice().unwrap().shown().ends_with(RELEASE));
        }
    }

    #[test]
    fn a_custom_or_pinned_image_is_kept() {
        for current in [
            "mirror.example.com/team/zk:0.1.0",
            "example.com:5000/team/zk-patched:0.2.0",
            "example.com:5000/team/zk:0.1.0@sha256:0123",
            "example.com:5000/team/zk@sha256:0123",
            "own",
        ] {
            let image = JobImage::Release(RELEASE).replacing(current);
            assert_eq!(image.name(), current);
            assert!(image.notice().unwrap().shown().contains("--image"));
        }
    }
}
