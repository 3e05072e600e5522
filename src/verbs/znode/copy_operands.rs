//! Reads the operands of `znode cp`, which name the ensemble either first or in each znode.

use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::verbs::znode::args::CopyArgs;
use crate::verbs::znode::args::ensemble_name;
use crate::verbs::znode::args::znode_path;
use crate::znode::workflow::copy::CopyLocation;

pub(super) struct CopyOperands<'a> {
    pub(super) ensemble: EnsembleName,
    /// The text before the colon of a znode.
    pub(super) prefix: &'a str,
    pub(super) from: CopyLocation,
    pub(super) to: CopyLocation,
}

impl<'a> CopyOperands<'a> {
    pub(super) fn parse(args: &'a CopyArgs) -> Result<Self, Error> {
        match &args.copy_to {
            Some(to) => Self::new(&args.name, "zk", &args.copy_from, to),
            None => Self::without_name(&args.name, &args.copy_from),
        }
        .map_err(|why| Error::new(Kind::Usage, why).hint("kubectl zk znode cp --help"))
    }

    fn new(name: &str, prefix: &'a str, from: &str, to: &str) -> Result<Self, String> {
        Ok(Self {
            ensemble: ensemble_name(name)?,
            prefix,
            from: location(prefix, from)?,
            to: location(prefix, to)?,
        })
    }

    fn without_name(from: &'a str, to: &'a str) -> Result<Self, String> {
        let name = named_ensemble(from)
            .or(named_ensemble(to))
            .ok_or("the source or the destination must be a znode, written as NAME:/PATH")?;
        if let Some(other) = named_ensemble(to).filter(|it| *it != name) {
            return Err(format!(
                "cp stays within one ensemble; copy from {name} to a directory, and from there to {other}"
            ));
        }
        Self::new(name, name, from, to)
    }
}

/// Without its destination, the download `cp prod zk:/a FILE` would read as an upload of `prod`.
pub(super) async fn require_destination(
    context: &Context<'_>,
    args: &CopyArgs,
) -> Result<(), Error> {
    if args.copy_to.is_none()
        && args.copy_from.starts_with("zk:")
        && let Ok(name) = value_parsers::any_ensemble(&args.name)
        && Box::pin(observe_pods(context.cluster, &name))
            .await?
            .is_some()
    {
        let text = format!("{name} is an ensemble, so the destination is missing");
        let hint = format!("to upload a local path of that name, write ./{name}");
        return Err(Error::new(Kind::Usage, text).hint(hint));
    }
    Ok(())
}

/// Returns the name in `NAME:/PATH`.
fn named_ensemble(text: &str) -> Option<&str> {
    let (name, _) = text.split_once(":/")?;
    let is_drive = cfg!(windows) && name.len() == 1;
    (!is_drive && ensemble_name(name).is_ok()).then_some(name)
}

fn location(prefix: &str, text: &str) -> Result<CopyLocation, String> {
    match text.strip_prefix(&format!("{prefix}:")) {
        Some(path) => znode_path(path).map(|it| CopyLocation::Znode(it, path.ends_with('/'))),
        // A single letter is a drive on Windows.
        None if text
            .split_once(":/")
            .is_some_and(|(other, _)| 1 < other.len() && !other.contains('/')) =>
        {
            Err(format!(
                "in this command a znode is {prefix}:/PATH, and cp stays within one ensemble; for a local path, write ./{text}"
            ))
        }
        None if matches!(text, "" | "-") => {
            Err("cp needs a file name; get and set use the standard streams".to_owned())
        }
        None => Ok(CopyLocation::Local(text.into())),
    }
}
