//! Finds the settings that another overrides, that the servers ignore or read differently, or with
//! which no session can live. New ones are refused, and `check` reports those that are stored.
//! It holds the minimum session timeout, and the minimum timeout between the servers.

use std::time::Duration;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::heap_flags;
use crate::ensemble::intent::init_limit::INIT_LIMIT;
use crate::ensemble::intent::setting;
use crate::ensemble::intent::setting::keys;
use crate::ensemble::log_lines::OWN_FILE;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::HEAP;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::LOG_LEVEL;
use crate::text::Text;
use crate::text::text;

/// The keys that decide how long servers and sessions wait.
pub(crate) const TIMING_KEYS: [&str; 5] = [
    "tickTime",
    "syncLimit",
    INIT_LIMIT,
    "minSessionTimeout",
    MAX_SESSION,
];

const MAX_BUFFER: &str = "jute.maxbuffer";
const MAX_SESSION: &str = "maxSessionTimeout";

/// An ordinary garbage collection or disk sync can outlast a shorter limit.
const MIN_SERVER_TIMEOUT: Duration = Duration::from_millis(200);

/// A client pings after a third of its timeout, and needs another third to find a new server.
const MIN_SESSION_MILLIS: u64 = 1000;

/// Refuses what `new` has, unless `old` has it already.
pub(crate) fn check(old: &Ensemble, new: &Ensemble) -> Result<(), Text> {
    let known = find(old);
    let added = find(new).into_iter().find(|it| !known.contains(it));
    added.map_or(Ok(()), Err)
}

/// Describes each such setting, and what to do instead.
pub(super) fn find(settings: &Ensemble) -> Vec<Text> {
    let properties = settings.jvm_flags.split_whitespace().filter_map(|flag| {
        let property = flag.strip_prefix("-Dzookeeper.")?;
        Some(property.split_once('=').unwrap_or((property, "")))
    });
    let entries = settings
        .config
        .iter()
        .map(|(key, value)| (key.as_str(), value.as_str()));
    let known = entries.clone().filter(|(key, _)| setting::is_known(key));
    let mut all = known
        .filter_map(|(key, value)| setting::invisible_character(key, value))
        .collect::<Vec<_>>();
    all.extend(setting::invisible_character(
        "a JVM flag",
        &settings.jvm_flags,
    ));
    let flags = settings.jvm_flags.split_whitespace();
    let sizes = flags.filter_map(|it| Some((MAX_BUFFER, it.strip_prefix("-Djute.maxbuffer=")?)));
    let values = entries.chain(properties.clone()).chain(sizes);
    all.extend(lost_properties(&settings.jvm_flags));
    all.extend(values.filter_map(|(key, value)| misread(key, value)));
    all.extend(
        settings
            .config
            .keys()
            .filter_map(|key| foreign_spelling(key)),
    );
    let mut all: Vec<Text> = all.into_iter().map(Text::from).collect();
    all.extend(properties.filter_map(|(key, value)| ignored_property(settings, key, value)));
    all.extend(
        heap_flags::ineffective_flags(&settings.jvm_flags).map(|flag| {
            text!(
                "{flag} has no effect, because the servers are started with -Xmx: use {}",
                HEAP
            )
        }),
    );
    all.extend(overridden_heap(settings));
    all.extend(settings.timing_problem().map(Text::from));
    all
}

/// ZooKeeper silently takes its default, or `false`, for a system property that it cannot parse.
fn misread(key: &str, value: &str) -> Option<String> {
    let is_in = |table: &str| table.split_whitespace().any(|it| it == key);
    let is_any = |values: &[&str]| values.iter().any(|it| it.eq_ignore_ascii_case(value));
    let least = keys::RAISED_KEYS
        .iter()
        .find(|it| it.0 == key)
        .map(|it| it.1);
    let wanted = match key {
        "admin.enableServer" if value != "false" && !is_any(&["true"]) => {
            "true or false, in lower case"
        }
        "ssl.clientAuth" | "ssl.quorum.clientAuth" if !is_any(&["none", "want", "need", ""]) => {
            "none, want or need"
        }
        MAX_BUFFER if value.parse().is_ok_and(|it: u32| it < 256) => {
            "256 or more, which a session needs"
        }
        "leaderServes" if !is_any(&["yes", "true"]) => "yes",
        "snapshot.compression.method" if !is_any(&["gz", "snappy", ""]) => "gz, snappy or empty",
        "snapshotSizeFactor" if !value.parse().is_ok_and(|it: f64| it <= 1.0) => "a number up to 1",
        _ if is_in(keys::BOOLEAN_PROPERTIES) && !is_any(&["true", "false"]) => "true or false",
        _ if (key == MAX_BUFFER || is_in(keys::NUMERIC_PROPERTIES)) && !is_plain_number(value) => {
            "a whole number below 2147483648, without a unit or a leading zero"
        }
        _ => &format!(
            "{} or more",
            least.filter(|it| value.parse::<i64>().is_ok_and(|number| number < *it))?
        ),
    };
    let syntax = if value.contains(['#', '"', '\'']) {
        "; a value has no inline comments and no quoting"
    } else {
        ""
    };
    Some(format!(
        "ZooKeeper does not take {value:?} for {key} as it is written: use {wanted}{syntax}"
    ))
}

/// `Integer.getInteger` reads a leading zero as the start of an octal number.
fn is_plain_number(text: &str) -> bool {
    match ["0x", "0X", "#"]
        .iter()
        .find_map(|it| text.strip_prefix(it))
    {
        Some(digits) => i32::from_str_radix(digits, 16).is_ok(),
        None => text
            .parse::<i32>()
            .is_ok_and(|it| it == 0 || !text.starts_with('0')),
    }
}

/// Recognises the keys of other charts and images, such as `autoPurgePurgeInterval` and `ZOO_TICK_TIME`.
fn foreign_spelling(key: &str) -> Option<String> {
    let letters = |key: &str| key.to_ascii_lowercase().replace(['.', '_', '-'], "");
    let given = letters(key);
    let bare = ["zookeeper", "zoo", "zk"]
        .iter()
        .find_map(|it| given.strip_prefix(it));
    let mut known = setting::known_keys().filter(|_| !setting::is_known(key));
    let known = known.find(|it| letters(it) == bare.unwrap_or(&given))?;
    Some(format!("ZooKeeper ignores the key {key}: write {known}"))
}

/// Finds ZooKeeper's system properties that have the wrong case, or that a later flag sets again.
fn lost_properties(flags: &str) -> Vec<String> {
    let properties = flags
        .split_whitespace()
        .filter_map(|it| it.strip_prefix("-D")?.split_once('='));
    let properties: Vec<(&str, &str)> = properties.collect();
    let names = setting::known_keys().map(|it| format!("zookeeper.{it}"));
    let names: Vec<String> = names.chain([MAX_BUFFER.to_owned()]).collect();
    let problem = |&(name, value): &(&str, &str)| {
        let known = names.iter().find(|it| it.eq_ignore_ascii_case(name))?;
        if known != name {
            return Some(format!("ZooKeeper ignores -D{name}: write -D{known}"));
        }
        let (_, last) = properties.iter().rfind(|it| it.0 == name)?;
        (*last != value).then(|| format!("-D{name} is set twice, to different values: remove one"))
    };
    properties.iter().filter_map(problem).collect()
}

fn ignored_property(settings: &Ensemble, key: &str, value: &str) -> Option<Text> {
    let flag = format!("-Dzookeeper.{key} has no effect");
    if ["console.threshold", "root.logger"].contains(&key) && !settings.jvm_flags.contains(OWN_FILE)
    {
        return Some(text!("{flag}: use {}", LOG_LEVEL));
    }
    let is_of_file = keys::FILE_ONLY_KEYS.split_whitespace().any(|it| it == key)
        || key.starts_with("metricsProvider.");
    let why = match settings.effective_config().get(key) {
        _ if is_of_file => "ZooKeeper reads that key only from zoo.cfg",
        Some(other) if other != value => "zoo.cfg overrides it",
        _ => return None,
    };
    Some(text!(
        "{flag}, because {why}: remove it from {}, and set {key} with {}",
        JVM_FLAGS,
        CONFIG
    ))
}

fn overridden_heap(settings: &Ensemble) -> Option<Text> {
    let (asked, used) = (
        settings.heap.as_ref()?,
        heap_flags::max_from_flags(&settings.jvm_flags)?,
    );
    (asked.mebibytes() != used).then(|| {
        text!(
            "{} has no effect, because {} sets a heap of {used}Mi: remove one of the two",
            HEAP.set(asked),
            JVM_FLAGS
        )
    })
}

impl Ensemble {
    /// Says so if the servers cannot keep their leader.
    pub(crate) fn short_server_timeout(&self) -> Option<String> {
        let is_short = |key: &&str| self.time_of(key) < MIN_SERVER_TIMEOUT;
        let key = ["syncLimit", INIT_LIMIT].into_iter().find(is_short)?;
        Some(format!(
            "{key} times tickTime is {} ms, so the servers keep losing their leader: tickTime \
             counts milliseconds, and the product must be {} or more",
            self.time_of(key).as_millis(),
            MIN_SERVER_TIMEOUT.as_millis()
        ))
    }

    /// Says so if the servers cannot keep their leader, or their clients their sessions.
    pub(crate) fn timing_problem(&self) -> Option<String> {
        self.short_server_timeout()
            .or_else(|| self.short_session_timeout())
    }

    fn short_session_timeout(&self) -> Option<String> {
        let session = self
            .effective_config()
            .get(MAX_SESSION)
            .and_then(|it| it.parse().ok());
        let session: u64 = session.unwrap_or(20 * self.positive_setting("tickTime"));
        (session < MIN_SESSION_MILLIS).then(|| {
            format!(
                "{MAX_SESSION} is {session} ms, so sessions keep expiring: it counts milliseconds, \
                 and must be {MIN_SESSION_MILLIS} or more"
            )
        })
    }
}
