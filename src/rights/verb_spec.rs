//! The metadata of a verb, from which help, completion, `rbac` and the documentation are generated.

use crate::rights::requirement::Need;

/// The metadata of a plugin verb.
#[derive(Debug, PartialEq, Eq)]
pub struct VerbSpec {
    /// The name on the command line.
    pub name: &'static str,
    /// The help heading under which the verb is listed.
    pub(crate) group: Group,
    /// The position under that heading, from 0. Ties keep the order of the command-line definition.
    pub(crate) place: u8,
    /// The examples for `--help`: a description, and the arguments after `kubectl zk`.
    pub examples: &'static [(&'static str, &'static str)],
    /// The permissions that the verb needs, in order of use.
    pub needs: &'static [Need],
    /// The values that completion offers for `-o`.
    pub(crate) formats: &'static [&'static str],
}

/// The headings under which the help lists verbs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Group {
    /// Management commands.
    Change,
    /// Inspection and client commands.
    Look,
    /// All others.
    Other,
}

/// The formats of the verbs that change an ensemble step by step.
pub(crate) const STEP_FORMATS: &[&str] = &["json", "yaml", "name", "jsonpath=", "custom-columns="];

/// The `-o` formats of a verb that prints a table.
pub(crate) const TABLE_FORMATS: &[&str] = &[
    "wide",
    "json",
    "yaml",
    "name",
    "jsonpath=",
    "custom-columns=",
];

impl VerbSpec {
    /// Describes a subcommand or a flag that has permissions of its own. `name` is
    /// `VERB.SUBCOMMAND`, which `rbac` accepts like the name of a verb.
    pub(crate) const fn subcommand(name: &'static str, needs: &'static [Need]) -> Self {
        Self {
            name,
            group: Group::Other,
            place: 0,
            examples: &[],
            needs,
            formats: &[],
        }
    }

    pub(crate) fn changes_other_tools_objects(&self) -> bool {
        self.name == "adopt"
    }

    pub(crate) fn executes_in_pods(&self) -> bool {
        self.needs.iter().any(|it| it.resource == "pods/exec")
    }

    /// Whether the verb needs more than the Role for all verbs has ever granted.
    pub(crate) fn is_granted_only_by_name(&self) -> bool {
        self.executes_in_pods() || self.name.starts_with("apply") || self.name == "export"
    }

    pub(crate) fn is_subcommand(&self) -> bool {
        self.name.contains('.')
    }

    /// Whether the verb patches or deletes objects.
    pub fn changes(&self) -> bool {
        self.needs
            .iter()
            .any(|need| ["patch", "delete"].contains(&need.right))
    }
}
