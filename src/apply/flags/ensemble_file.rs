//! Reads ensemble files from paths, directories and standard input.
//! It holds the file extensions that `apply` reads in a directory.
//!
//! `node` parses the text, `shape` checks it against the types of `spec`, and `declare` passes the values to the parsers of
//! the settings. `document` runs these steps for one document.

mod declare;
mod document;
mod fields;
mod kubernetes_forms;
mod node;
mod problem;
pub(crate) mod schema;
mod shape;
pub(crate) mod spec;

use std::collections::BTreeMap;
use std::path::Path;
use std::path::PathBuf;

use walkdir::WalkDir;

pub(crate) use crate::apply::flags::ensemble_file::declare::check_new_settings;
pub(crate) use crate::apply::flags::ensemble_file::document::EnsembleFile;
pub(crate) use crate::apply::flags::ensemble_file::spec::BackupSpec;
pub(crate) use crate::apply::flags::ensemble_file::spec::ClientCertificateSpec;
pub(crate) use crate::apply::flags::ensemble_file::spec::KIND;
pub(crate) use crate::apply::flags::ensemble_file::spec::MonitoringSpec;
pub(crate) use crate::apply::flags::ensemble_file::spec::Spec;
pub(crate) use crate::apply::flags::ensemble_file::spec::UserSpec;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;
use crate::text::Text;
use crate::text::text;
pub(crate) use crate::view::API_VERSION;

const EXTENSIONS: [&str; 3] = ["yaml", "yml", "json"];

/// Reads and validates every ensemble in the paths. Objects of other kinds are skipped only in a directory.
///
/// # Errors
/// Fails if a file is unreadable or invalid, if an ensemble is declared twice, or if there is none.
pub(crate) fn read(paths: &[PathBuf], recursive: bool) -> Result<Vec<EnsembleFile>, Error> {
    let (mut ensembles, mut places, mut errors) = (Vec::new(), BTreeMap::new(), Vec::new());
    for path in paths {
        let is_directory = !file_argument::is_standard_input(path) && path.is_dir();
        let files = if is_directory {
            files_in(path, recursive)?
        } else {
            vec![path.clone()]
        };
        for file in files {
            let name = file_argument::display_name(&file);
            let objects =
                document::objects(&file_argument::read_text(&file)?).unwrap_or_else(|why| {
                    errors.push(Error::new(Kind::Usage, format!("{name}: {why}")));
                    Vec::new()
                });
            for object in objects {
                if is_directory && document::is_foreign(&object)
                    || document::MAX_ERRORS <= errors.len()
                {
                    continue;
                }
                let place = format!("{name}, line {}", object.line);
                let ensemble = match document::validate(&name, object) {
                    Ok(ensemble) => ensemble,
                    Err(found) => {
                        errors.extend(found);
                        continue;
                    }
                };
                let key = (ensemble.name.to_string(), ensemble.namespace.clone());
                if let Some(first) = places.insert(key, place.clone()) {
                    let text = format!(
                        "{place}: ensemble {} is already declared in {first}",
                        ensemble.name
                    );
                    errors.push(
                        Error::new(Kind::Usage, text)
                            .hint("remove one of the two, or change its name or namespace"),
                    );
                }
                ensembles.push(ensemble);
            }
        }
    }
    let join = |first: Error, next: Error| {
        first.hint(text!(
            "also {}",
            Text::join([next.message].into_iter().chain(next.hints), "; ")
        ))
    };
    if let Some(error) = errors.into_iter().reduce(join) {
        return Err(error);
    }
    if ensembles.is_empty() {
        return Err(no_ensemble(paths, recursive));
    }
    Ok(ensembles)
}

/// Lists a directory's manifests by name. Hidden entries are skipped, because a mounted ConfigMap repeats its files there.
fn files_in(directory: &Path, recursive: bool) -> Result<Vec<PathBuf>, Error> {
    let entries = WalkDir::new(directory)
        .min_depth(1)
        .max_depth(if recursive { usize::MAX } else { 1 })
        .sort_by_file_name()
        .into_iter()
        .filter_entry(|it| !it.file_name().as_encoded_bytes().starts_with(b"."));
    let unreadable = |error: walkdir::Error| {
        Error::new(Kind::Usage, format!("cannot read {}", directory.display())).caused_by(error)
    };
    let mut files = Vec::new();
    for entry in entries {
        let path = entry.map_err(unreadable)?.into_path();
        let extension = path.extension().unwrap_or_default();
        if !path.is_dir()
            && EXTENSIONS
                .iter()
                .any(|it| extension.eq_ignore_ascii_case(it))
        {
            files.push(path);
        }
    }
    Ok(files)
}

fn no_ensemble(paths: &[PathBuf], recursive: bool) -> Error {
    let names: Vec<String> = paths
        .iter()
        .map(|it| file_argument::display_name(it))
        .collect();
    let error = Error::new(
        Kind::Usage,
        format!("there is no {KIND} in {}", names.join(", ")),
    );
    if !recursive && paths.iter().any(|it| it.is_dir()) {
        error.hint("only .yaml, .yml and .json files are read; add -R to read subdirectories too")
    } else {
        error.hint(
            command!("kubectl zk export NAME")
                .purpose("to print the file of an existing ensemble")
                .in_cluster(),
        )
    }
}

#[cfg(test)]
mod tests;
