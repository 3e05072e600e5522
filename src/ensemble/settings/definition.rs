//! What each setting declares about itself, and the headings of the help's groups of flags.
//! No field of `Setting` has a default, so none can be forgotten.

use serde_json::Value;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::notation::Name;
use crate::ensemble::redact;
use crate::ensemble::settings::parser::Parser;

/// A setting of an ensemble, which is a flag of `create` and a field of an ensemble file.
pub(crate) struct Setting {
    pub(crate) name: Name,
    pub(crate) kind: Kind,
    pub(crate) flag: Flag,
    pub(crate) parser: &'static dyn Parser,
    /// What a new ensemble gets without the flag, as the help of `create` describes it.
    pub(crate) default: Option<&'static str>,
    /// Returns the value as a file states it, which `export` and plans print.
    pub(crate) value: fn(&Ensemble) -> Value,
    pub(crate) reset: Reset,
    pub(crate) secrecy: Secrecy,
    /// Judges the change of this setting from the first ensemble to the second, if the values differ.
    pub(crate) effect: fn(&Ensemble, &Ensemble) -> Effect,
    /// The parts of a pod or a claim that it decides. `status` offers to change it if the cluster
    /// objects to one of them.
    pub(crate) controls: &'static [PodPart],
}

/// A part of a server's pod or claim that asks something of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PodPart {
    Image,
    PullPolicy,
    PullSecrets,
    ClaimSize,
    ClaimClass,
    CpuRequest,
    CpuLimit,
    Memory,
    AntiAffinity,
    TopologySpread,
    NodeSelector,
    Tolerations,
    PriorityClass,
    Labels,
    Annotations,
    ServiceAccount,
    /// The containers, volumes and security context that a pod template adds.
    Additions,
}

/// The type of the field. The flag of a list or a map can be repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Text,
    Integer,
    Boolean,
    List,
    Map,
    Object,
}

pub(crate) const SERVER: &str = "Server options";
pub(super) const SECURITY: &str = "Security options";
pub(super) const NETWORK: &str = "Network options";
pub(super) const POD: &str = "Pod options";
pub(super) const JVM: &str = "JVM options";
pub(super) const SCHEDULING: &str = "Scheduling options";
pub(super) const METADATA: &str = "Label and annotation options";

/// How the help presents a setting, and which verbs accept it.
pub(crate) struct Flag {
    pub(crate) heading: &'static str,
    /// The name of the value. A flag without one takes no value.
    pub(crate) value_name: Option<&'static str>,
    pub(crate) help: &'static str,
    /// The value that the flag has if it is given without one.
    pub(crate) implicit_value: Option<&'static str>,
    /// Whether the value may start with a hyphen. The parser of a number can then say what is wrong.
    pub(crate) allows_hyphen: bool,
    pub(crate) conflicts: &'static [Name],
    /// Whether only the verbs that create an ensemble have the flag.
    pub(crate) is_for_creation: bool,
}

impl Flag {
    pub(super) const fn new(
        heading: &'static str,
        value_name: &'static str,
        help: &'static str,
    ) -> Self {
        Self {
            heading,
            value_name: Some(value_name),
            help,
            implicit_value: None,
            allows_hyphen: false,
            conflicts: &[],
            is_for_creation: false,
        }
    }

    pub(super) const fn alone_means(mut self, value: &'static str) -> Self {
        self.implicit_value = Some(value);
        self
    }

    pub(super) const fn allowing_hyphen(mut self) -> Self {
        self.allows_hyphen = true;
        self
    }

    pub(super) const fn for_creation(mut self) -> Self {
        self.is_for_creation = true;
        self
    }
}

/// What `--unset` does.
#[derive(Debug)]
pub(crate) enum Reset {
    /// The default as the help describes it, and the function that restores it.
    To(&'static str, fn(&mut Ensemble)),
    Unsupported,
}

#[derive(Debug)]
pub(crate) enum Secrecy {
    Public,
    /// Users may put a password into the value, which is stored at this JSON pointer.
    Confidential(&'static str),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Harmless,
    /// Servers are restarted or removed, their disks change, or clients may lose access.
    Disrupts,
    /// More clients may be able to reach the servers.
    WidensAccess,
    /// A protection ends, which needs `--weaken-security`. The text completes "the file …".
    WeakensSecurity(&'static str),
}

impl Setting {
    /// Returns a value of this setting without the parts that look like secrets.
    pub(crate) fn redacted(&self, value: &Value) -> Value {
        let mut value = value.clone();
        match (&self.secrecy, &mut value) {
            (Secrecy::Public, _) => {}
            (Secrecy::Confidential("/config"), value) => redact::config(value),
            (_, Value::String(text)) => *text = redact::flags(text),
            (_, value) => redact::object(value),
        }
        value
    }
}

impl Effect {
    pub(super) fn when(self, condition: bool) -> Self {
        if condition { self } else { Self::Harmless }
    }
}

/// Whether an item of `old` is missing from `new`, or has another value there.
pub(super) fn loses<I: IntoIterator<Item: PartialEq>>(old: I, new: I) -> bool {
    let kept = Vec::from_iter(new);
    old.into_iter().any(|it| !kept.contains(&it))
}
