//! Finds the namespace of each ensemble file, as kubectl does for a manifest.

use std::collections::BTreeSet;

use crate::apply::flags::ensemble_file::EnsembleFile;
use crate::cluster::Cluster;
use crate::error::Error;
use crate::error::Kind;

/// Pairs each file with its namespace. `flag` is the value of `--namespace`.
pub(crate) fn locate(
    cluster: &Cluster,
    flag: Option<&str>,
    files: Vec<EnsembleFile>,
) -> Result<Vec<(Cluster, EnsembleFile)>, Error> {
    let (mut targets, mut names) = (Vec::new(), BTreeSet::new());
    for file in files {
        let (name, namespace) = (
            &file.name,
            file.namespace.as_ref().unwrap_or(&cluster.namespace),
        );
        if let Some(flag) = flag.filter(|it| !it.is_empty() && it != namespace) {
            let text = format!(
                "the file puts ensemble {name} in namespace {namespace}, but --namespace is {flag}"
            );
            return Err(Error::new(Kind::Usage, text)
                .hint("leave out --namespace, or remove metadata.namespace from the file"));
        }
        if !names.insert((namespace.clone(), name.clone())) {
            let text = format!("ensemble {name} in namespace {namespace} is declared twice");
            return Err(Error::new(Kind::Usage, text).hint("remove one of the two documents"));
        }
        targets.push((cluster.in_namespace(namespace), file));
    }
    Ok(targets)
}
