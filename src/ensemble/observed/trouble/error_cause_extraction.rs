//! Classifies and shortens error messages from Kubernetes, containerd and Java.
//! It finds the cause of a crash, such as unreadable data or a lack of memory, in a log's tail.

use crate::ensemble::max_buffer_errors;
use crate::ensemble::observed::ContainerExit;

/// Lines that Java prints after the cause, and other uninformative lines.
const NOISE: [&str; 9] = [
    "Error occurred during initialization of VM",
    "agent library failed to init: instrument",
    "agent library failed Agent_OnLoad: instrument",
    "Error: Could not create the Java Virtual Machine.",
    "Error: A fatal exception has occurred. Program will exit.",
    "JMX disabled by user request",
    "Using config: ",
    " - INFO ",
    "Exiting JVM with code ",
];

/// The stack frame in which ZooKeeper loads its data on startup. An exception there indicates bad
/// data, except for `ENVIRONMENT_ERRORS` and Java `Error`s such as an exhausted heap.
const LOAD_DATABASE_FRAME: &str = "QuorumPeer.loadDataBase(";

/// Load failures caused by the disk, by permissions, or by running an older release than the one
/// that wrote the data.
const ENVIRONMENT_ERRORS: [&str; 9] = [
    "No space left on device",
    "Disk quota exceeded",
    "Read-only file system",
    "Input/output error",
    "Stale file handle",
    "Permission denied",
    "AccessDeniedException",
    "Too many open files",
    "Unsupported Txn with type=",
];

/// Printed by Java, outside ZooKeeper's log, before it exits for lack of memory.
pub(crate) const OUT_OF_MEMORY: &str = "java.lang.OutOfMemoryError";

/// Thrown after every snapshot has been tried. The individual causes are only logged
/// (`FileSnap.deserialize`).
const NO_VALID_SNAPSHOT: &str = "Not able to find valid snapshots";

/// Thrown by `FileTxnSnapLog` before it reads anything.
const UNWRITABLE: &str = "Cannot write to data directory";

/// The size of the log tail that becomes the termination message, which may start mid-line (the
/// kubelet's `MaxContainerTerminationMessageLogLength`).
const LOG_TAIL_BYTES: usize = 2048;

/// The reason why a server could not load its data.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum DataLoadError<'a> {
    /// A record is longer than `jute.maxbuffer` allows.
    TooLong {
        /// The record length in bytes.
        length: u32,
        /// The server's message.
        said: &'a str,
    },
    /// No snapshot could be read, for an unknown reason.
    NoValidSnapshot(&'a str),
    /// The data directory is not writable.
    Unwritable,
    /// The data is corrupt.
    Damaged(&'a str),
}

/// Shortens a scheduler message to `0/3 nodes are available: 3 Insufficient cpu`.
pub(super) fn first_sentence(message: &str) -> &str {
    let first = message.split(". ").next().unwrap_or(message);
    first.trim_end_matches('.')
}

/// Extracts the API server's error from `create Pod P in StatefulSet S failed error: …`.
pub(super) fn pod_creation_cause(message: &str) -> &str {
    let said = message
        .split_once(" failed error: ")
        .map_or(message, |(_, said)| said);
    let claim = said.strip_prefix("failed to create PVC ");
    claim
        .and_then(|rest| rest.split_once(": "))
        .map_or(said, |(_, said)| said)
}

/// Extracts the quota name from `exceeded quota: Q, …` or `failed quota: Q: …`.
pub(crate) fn quota_name(message: &str) -> Option<&str> {
    let (_, rest) = message.split_once("quota: ")?;
    rest.split([',', ':'])
        .next()
        .filter(|name| !name.is_empty() && !name.contains(' '))
}

/// Whether the message is a `LimitRange` violation:
/// `maximum memory usage per Container is 256Mi, but limit is 384Mi`.
pub(crate) fn is_limit_range_violation(message: &str) -> bool {
    // Its default limit can be below the request.
    if message.contains("resources.requests") && message.contains("must be less than or equal to") {
        return true;
    }
    [" usage per ", " ratio per "]
        .iter()
        .any(|it| message.contains(it))
}

/// Extracts the root cause from the error chain of the kubelet and containerd.
pub(super) fn image_pull_cause(message: &str) -> &str {
    let chain = [
        "ErrImagePull: ",
        "Failed to pull image ",
        "failed to resolve reference ",
    ];
    chain.iter().fold(message, |said, link| {
        let rest = said.split_once(link).map(|(_, rest)| rest);
        rest.map_or(said, |rest| match rest.strip_prefix('"') {
            Some(quoted) => quoted.split_once("\": ").map_or(rest, |(_, why)| why),
            None => rest,
        })
    })
}

/// Returns the most informative line of a termination message or log tail: an out-of-memory error,
/// an exception's cause, or the last line that is neither a stack frame nor noise.
fn termination_cause(message: &str) -> &str {
    let tells = |line: &str| {
        let frame = line.starts_with("at ") || line.starts_with("... ");
        !line.is_empty() && !frame && !NOISE.iter().any(|noise| line.contains(noise))
    };
    let is_cut = LOG_TAIL_BYTES <= message.len();
    let whole = message.split_once('\n').filter(|_| is_cut);
    let whole = whole.map_or(message, |(_, rest)| rest);
    let mut lines = whole.lines().map(str::trim).rev();
    let cause = lines
        .clone()
        .find_map(|line| line.strip_prefix("Caused by: "));
    // zkServer.sh makes Java kill itself when it runs out of memory, so the last line comes from
    // the shell.
    let memory = lines
        .clone()
        .find_map(|line| line.get(line.find(OUT_OF_MEMORY)?..));
    memory
        .or(cause)
        .or_else(|| lines.find(|it| tells(it)))
        .unwrap_or_default()
}

impl ContainerExit {
    /// Returns the data load error that caused the termination, if any. Of two possible causes, the
    /// harmless one is preferred.
    pub(super) fn load_error(&self) -> Option<DataLoadError<'_>> {
        if self.message.contains(UNWRITABLE) {
            return Some(DataLoadError::Unwritable);
        }
        let why = termination_cause(&self.message);
        let elsewhere =
            is_java_error(why) || ENVIRONMENT_ERRORS.iter().any(|words| why.contains(words));
        if self.code == 0 || !self.message.contains(LOAD_DATABASE_FRAME) || elsewhere {
            return None;
        }
        let said = match why.split_once("Exception: ") {
            // An exception without a message is named by its class.
            Some((_, "null")) => why.trim_end_matches(": null"),
            Some((_, said)) => said,
            None => why,
        };
        Some(match max_buffer_errors::rejected_length(said) {
            Some(length) => DataLoadError::TooLong { length, said },
            None if said.starts_with(NO_VALID_SNAPSHOT) => DataLoadError::NoValidSnapshot(said),
            None => DataLoadError::Damaged(said),
        })
    }

    /// Whether the start script or the server could not write to the disk, or not read it.
    pub(super) fn blames_disk(&self) -> bool {
        let phrases = [
            UNWRITABLE,
            "is the disk full",
            "No space left on device",
            "Input/output error",
            "Read-only file system",
        ];
        phrases.iter().any(|it| self.message.contains(it))
    }

    /// Whether the server ran out of Java heap or container memory.
    pub(crate) fn is_out_of_memory(&self) -> bool {
        self.reason == "OOMKilled" || self.is_out_of_heap()
    }

    pub(crate) fn is_out_of_heap(&self) -> bool {
        self.why().ends_with("Java heap space")
    }

    /// Returns the cause of the termination in one line.
    pub(crate) fn why(&self) -> &str {
        match (termination_cause(&self.message), self.reason.as_str()) {
            (_, "OOMKilled") => "it exceeded its memory limit",
            // The runtime has lost track of the container, so its last log line is unrelated.
            (_, "Unknown") if self.code == 255 => "its node or container runtime was restarted",
            ("", reason) => reason,
            (message, _) => message,
        }
    }
}

/// Matches a Java `Error` such as `java.lang.OutOfMemoryError: Java heap space`, with or without a
/// thread prefix.
fn is_java_error(line: &str) -> bool {
    let thrown = line.split(": ").next().unwrap_or(line);
    thrown.ends_with("Error")
}

/// Whether the start script could not find a Service. A kubelet that was cut off from the API
/// server learns of new Services late, and each container start repeats the lookup.
pub(super) fn is_service_address_missing(message: &str) -> bool {
    message.starts_with("no Service address for server ")
}

/// Whether Kubernetes itself is not ready yet, and its controllers retry: a new namespace has no service account for a
/// moment, and an API server that has just started refuses its own controllers until it has read the roles.
pub(super) fn is_control_plane_initializing(message: &str) -> bool {
    let words = [
        "serviceaccount \"default\" not found",
        "User \"system:serviceaccount:kube-system:",
    ];
    words.iter().any(|words| message.contains(words))
}

/// Whether the scheduler rejects nodes because of a volume's node affinity.
pub(super) fn is_volume_affinity_conflict(message: &str) -> bool {
    let words = [
        "volume node affinity conflict",
        "match PersistentVolume's node affinity",
    ];
    words.iter().any(|words| message.contains(words))
}

/// Whether the scheduler waits for a claim to be bound.
pub(super) fn is_waiting_for_binding(message: &str) -> bool {
    message.contains("unbound immediate PersistentVolumeClaims")
        || message.contains("PreBind plugin \"VolumeBinding\"")
}

/// Extracts the ensemble name from `secret "zk-identity" not found`.
pub(super) fn ensemble_missing_identity(message: &str) -> Option<&str> {
    let (_, rest) = message.split_once("secret \"")?;
    rest.split_once("-identity\" not found")
        .map(|(name, _)| name)
}

#[cfg(test)]
mod tests;
