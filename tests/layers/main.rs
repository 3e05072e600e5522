//! Checks the architecture of `src`: modules depend only on lower layers, features stand above the
//! core, pure modules do no I/O, output and network access are confined, and every file has a module
//! comment.

mod import_graph;
mod manual;
#[cfg(target_os = "linux")]
mod release;
mod sources;

use std::collections::BTreeSet;

use crate::import_graph::ImportGraph;
use crate::sources::Source;
use crate::sources::contains_word;
use crate::sources::named_after;
use crate::sources::sources;

/// The layers, lowest first. A module may use only itself and lower layers.
const LAYERS: &[&[&str]] = &[
    &["sample"],
    &["text"],
    &["ensemble"],
    &["manifest", "health", "zookeeper", "rights"],
    &["plan"],
    &["observation"],
    &["cluster"],
    &["poll"],
    &["ui"],
    &["view"],
    &["error"],
    &["flags"],
    &["engine"],
    &["archive"],
    &["workflow"],
    &["verbs"],
    &["cli"],
    &["testing"],
];

/// The features, lowest first. The modules in a feature's folder are named after their layers.
const FEATURES: &[&str] = &["security", "backup", "znode", "tools", "adopt", "apply"];

/// The layers above all features.
const ABOVE_FEATURES: &[&str] = &["verbs", "cli", "testing"];

/// The layers within `cluster`, lowest first.
const CLUSTER_LAYERS: &[&str] = &[
    "fault",
    "api_client",
    "bucket",
    "server",
    "observe",
    "change",
];

/// Pure modules: no I/O, clock, randomness or waiting.
const PURE: &[&str] = &[
    "text",
    "ensemble",
    "manifest",
    "plan",
    "health",
    "rights",
    "observation",
    "view",
];

const IMPURE: &[&str] = &[
    "async ",
    ".await",
    "tokio::",
    "getrandom",
    "::now(",
    "std::env",
    "std::fs",
    "std::net::Tcp",
    "std::process",
    "std::thread",
    "sleep(",
];

/// Names that may appear only in the given layer or module.
const ONE_PLACE: &[(&str, &str)] = &[
    ("print!(", "ui"),
    ("println!(", "ui"),
    ("eprint!(", "ui"),
    ("eprintln!(", "ui"),
    ("stdout()", "ui"),
    ("stderr()", "ui"),
    ("comfy_table", "ui/format/table.rs"),
    ("ratatui::", "ui/live_table.rs"),
    ("rustyline::", "ui/line_editor.rs"),
    ("lease::acquire", "workflow/change.rs"),
    ("kube::", "cluster"),
    ("object_store::", "cluster/bucket"),
    ("kube_client::", "cluster"),
    ("TcpStream", "cluster"),
    ("TcpListener", "cluster"),
    ("tokio::net", "cluster"),
];

#[test]
fn modules_only_look_down() {
    let files = ImportGraph::read();
    let upward = files.edges().filter(|(from, to)| {
        let (from, to) = (module(from), module(to));
        let layers = layer_of(from).zip(layer_of(to));
        from != to && layers.is_some_and(|(from, to)| from <= to)
    });
    none(upward.map(|(from, to)| format!("{from} must not use {to}")));
}

/// This covers re-exports, for which the import graph has no edge.
#[test]
fn no_module_names_a_higher_layer() {
    refuse(|source| {
        let module = module(&source.path);
        let layer = layer_of(module)?;
        let upward = |used: &str| used != module && layer_of(used).is_some_and(|it| layer <= it);
        let used = named_after(&source.code, "crate::").find(|it| upward(it))?;
        Some(format!("must not use crate::{used}"))
    });
}

#[test]
fn the_core_uses_no_feature_and_a_feature_only_what_a_lower_one_exports() {
    refuse(|source| {
        let own = feature_of(&source.path);
        if own.is_none() && ABOVE_FEATURES.contains(&module(&source.path)) {
            return None;
        }
        FEATURES.iter().enumerate().find_map(|(rank, feature)| {
            let prefix = format!("crate::{feature}");
            let is_used = named_after(&source.code, "crate::").any(|it| it == *feature);
            let hides_path = |end| source.code.contains(&format!("use {prefix}{end}"));
            if own < Some(rank) && is_used || [";", " as ", "::{"].into_iter().any(hides_path) {
                return Some(format!("must not use {prefix}"));
            }
            let prefix = prefix + "::";
            let inside = named_after(&source.code, &prefix).find(|it| layer_of(it).is_some())?;
            (own != Some(rank)).then(|| format!("must not use {prefix}{inside}"))
        })
    });
}

/// A method can be called without an import, so the other tests would not see who depends on it.
#[test]
fn cluster_has_only_generic_methods() {
    const HOMES: [&str; 2] = ["src/cluster.rs", "src/cluster/objects.rs"];
    let extends_cluster = |line: &str| {
        let name = line.trim().strip_prefix("impl ").unwrap_or_default();
        !name.contains(" for ")
            && name
                .rsplit("::")
                .next()
                .is_some_and(|it| it.starts_with("Cluster "))
    };
    refuse(|source| {
        let extends = !HOMES.contains(&&*source.path) && source.code.lines().any(extends_cluster);
        extends.then(|| "must not add methods to Cluster".to_owned())
    });
}

#[test]
fn cluster_modules_only_look_down() {
    let layer = |path: &str| {
        let name = path
            .strip_prefix("src/cluster/")?
            .split(['/', '.'])
            .next()?;
        CLUSTER_LAYERS.iter().position(|layer| *layer == name)
    };
    let files = ImportGraph::read();
    let upward = files.edges().filter(|(from, to)| {
        layer(to).is_some_and(|to| layer(from) < Some(to) && layer(from).is_some())
    });
    none(upward.map(|(from, to)| format!("{from} must not use {to}")));
}

#[test]
fn no_verb_names_another() {
    let verb = |path: &str| {
        let name = path.strip_prefix("src/verbs/")?.split(['/', '.']).next()?;
        Some(name.to_owned())
    };
    let files = ImportGraph::read();
    let across = files.edges().filter(|(from, to)| {
        verb(from)
            .zip(verb(to))
            .is_some_and(|(from, to)| from != to)
    });
    none(across.map(|(from, to)| format!("{from} must not use {to}")));
}

#[test]
fn the_terminal_knows_no_domain() {
    let files = ImportGraph::read();
    let domain = files
        .edges()
        .filter(|(from, to)| module(from) == "ui" && !["ui", "text"].contains(&module(to)));
    none(domain.map(|(from, to)| format!("{from} must not use {to}")));
}

#[test]
fn no_files_go_in_a_circle() {
    let files = ImportGraph::read();
    none(files.cycles().into_iter().map(|circle| circle.join(" -> ")));
}

#[test]
fn every_module_has_a_layer() {
    refuse(|source| {
        let module = module(&source.path);
        let known = layer_of(module).is_some()
            || ["lib", "main"].contains(&module)
            || FEATURES
                .iter()
                .any(|it| source.path == format!("src/{it}.rs"));
        (!known).then(|| "belongs to a module without a layer".to_owned())
    });
}

/// Grouped and relative paths would hide an edge from [`modules_only_look_down`].
#[test]
fn paths_are_written_out() {
    refuse(|source| {
        let relative = source.text.replace("use super::*;", "").contains("super::");
        let grouped = source.text.contains("crate::{");
        (relative || grouped).then(|| "must write crate::, without super:: or braces".to_owned())
    });
}

#[test]
fn pure_modules_do_no_io() {
    refuse(|source| {
        let pure = PURE.contains(&module(&source.path));
        let word = IMPURE.iter().find(|word| source.code.contains(**word))?;
        pure.then(|| format!("must not contain `{word}`"))
    });
}

/// A change does not fetch the inspection, so its planner would decide by facts that are unknown.
#[test]
fn planners_do_not_read_the_inspection() {
    const JUDGES_OF_FINDINGS: [&str; 3] = [
        "src/plan/incident",
        "src/plan/guard",
        "src/apply/plan/outage.rs",
    ];
    // Planners can call the methods in `ensemble`. These two only refine a result: the node that a
    // pod waits for, and the timings of a forecast.
    const REFINEMENTS: [&str; 2] = [
        "src/ensemble/observed/trouble/root_cause.rs",
        "src/ensemble/observed/tree_size.rs",
    ];
    refuse(|source| {
        let mut exempt = JUDGES_OF_FINDINGS.iter().chain(&REFINEMENTS);
        let is_bound = ["plan", "ensemble"].contains(&module(&source.path))
            && !exempt.any(|it| source.path.starts_with(it));
        let ways = [
            ".inspection",
            "crate::health::checks",
            "crate::plan::incident",
        ];
        let way = ways.iter().find(|it| source.code.contains(**it))?;
        is_bound.then(|| format!("must not contain `{way}`"))
    });
}

#[test]
fn one_place_for_each_thing() {
    refuse(|source| {
        // The matching of label selectors is pure.
        let code = source.code.replace("kube::core::Selector", "");
        let misplaced = |&&(word, place): &&(&str, &str)| {
            !in_layer(&source.path).starts_with(place) && contains_word(&code, word)
        };
        let (word, place) = ONE_PLACE.iter().find(misplaced)?;
        Some(format!("must not contain `{word}`: only {place} may"))
    });
}

/// Comments, tests, fixtures and example URLs may mention port numbers.
#[test]
fn port_numbers_have_one_owner() {
    const OWNER: &str = "src/ensemble/security.rs";
    fn numbers(source: &Source) -> impl Iterator<Item = u16> {
        let lines = source.code.lines();
        lines
            .filter(|line| !line.trim_start().starts_with("//") && !line.contains(".example.com:"))
            .flat_map(|line| line.split(|c: char| !c.is_ascii_alphanumeric()))
            .filter_map(|word| word.parse().ok())
    }
    let sources = sources();
    let owner = sources.iter().filter(|it| it.path == OWNER);
    let ports: BTreeSet<u16> = owner.flat_map(numbers).filter(|it| *it > 1024).collect();
    assert!(ports.contains(&2181), "{ports:?}");
    refuse(|source| {
        let is_exempt = source.path == OWNER || source.path.ends_with("/fixture.rs");
        let port = numbers(source).find(|it| !is_exempt && ports.contains(it))?;
        Some(format!("must not contain port {port}: only {OWNER} may"))
    });
}

#[test]
fn every_file_says_what_it_is() {
    refuse(|source| {
        let silent = !source.text.starts_with("//! ");
        silent.then(|| "does not start with a line of //!".to_owned())
    });
}

/// Files that these checks skip as tests must be behind `#[cfg(test)]`.
#[test]
fn tests_are_compiled_for_tests_alone() {
    refuse(|source| {
        let exposed = |line: &str| {
            line.ends_with("mod tests;") || line.ends_with("_tests;") && line.contains("mod ")
        };
        let line = source.code.lines().find(|it| exposed(it))?;
        Some(format!("has `{line}` without #[cfg(test)]"))
    });
}

#[track_caller]
fn none(faults: impl Iterator<Item = String>) {
    let faults: BTreeSet<String> = faults.collect();
    assert!(faults.is_empty(), "{faults:#?}");
}

/// Fails with every source file for which `fault` reports a violation.
#[track_caller]
fn refuse(fault: impl Fn(&Source) -> Option<String>) {
    let sources = sources();
    assert!(sources.len() > 10, "found only {} files", sources.len());
    let told = |source| fault(source).map(|fault| format!("{} {fault}\n", source.path));
    let faults: String = sources.iter().filter_map(told).collect();
    assert!(faults.is_empty(), "\n{faults}");
}

fn layer_of(module: &str) -> Option<usize> {
    LAYERS.iter().position(|layer| layer.contains(&module))
}

/// Returns the rank of the feature that a file belongs to, or `None` for the core.
fn feature_of(path: &str) -> Option<usize> {
    let top = first_name(path.trim_start_matches("src/"));
    FEATURES.iter().position(|it| *it == top)
}

/// Returns the path from the layer on: `plan/step.rs` in the core, and in a feature's folder too.
fn in_layer(path: &str) -> &str {
    let inside = path.trim_start_matches("src/");
    let in_feature = |feature: &&str| inside.strip_prefix(feature)?.strip_prefix('/');
    FEATURES.iter().find_map(in_feature).unwrap_or(inside)
}

/// Returns the name of a file's layer.
fn module(path: &str) -> &str {
    first_name(in_layer(path))
}

fn first_name(path: &str) -> &str {
    path.split(['/', '.']).next().unwrap_or_default()
}
