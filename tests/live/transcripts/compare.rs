//! Compares outputs, ignoring what varies between runs: times, nodes, addresses and the leader.

mod tests;

/// The suffix of the line for the leader's restart.
const LEADER: &str = ", the leader";

/// The end of the summary line when the scheduler put two voters on one node.
const SHARED_NODE: &str = ", but not the loss of node ";

/// Normalizes lines for comparison. Drops progress lines and co-location findings without leaving
/// gaps.
fn stable_lines<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<String> {
    let lines = lines.map(|line| {
        line.split_once(SHARED_NODE)
            .map_or(line, |it| it.0)
            .trim_end()
    });
    let lines = lines.filter(|line| !is_progress(line) && !is_together(line));
    // It has an age, and the name of whoever runs the test.
    let lines = lines.filter(|line| !line.starts_with("last change: "));
    let lines = normalize_restart_order(lines);
    let mut lines: Vec<String> = lines.iter().map(|line| masked(line)).collect();
    lines.dedup_by(|line, before| line.is_empty() && before.is_empty());
    let end = lines.iter().rposition(|line| !line.is_empty());
    lines.truncate(end.map_or(0, |end| end + 1));
    lines
}

fn is_together(line: &str) -> bool {
    let is_told = line.starts_with("info: servers ") && line.contains(" are on the same node ");
    is_told || line.starts_with("* has findings: ")
}

/// `server 1: starting` and `waiting: …`: how many there are depends on how quick the machine is.
fn is_progress(line: &str) -> bool {
    let server = line
        .strip_prefix("server ")
        .and_then(|rest| rest.split_once(": "));
    let is_server = server.is_some_and(|(id, _)| id.parse::<u8>().is_ok());
    is_server || line.starts_with("waiting: ") || line.starts_with("  looking again: ")
}

/// Sorts consecutive restarts by ID, as their order depends on the leader. That the leader is last
/// is still checked. A page may have `…` between two of them.
fn normalize_restart_order<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<String> {
    let (mut stable_lines, mut restarts) = (Vec::new(), Vec::new());
    let mut lines = lines.peekable();
    while let Some(line) = lines.next() {
        let goes_on = lines
            .peek()
            .is_some_and(|next| is_restart(next) || applies_servers(next));
        match line {
            _ if is_restart(line) => restarts.push(line),
            _ if applies_servers(line) => {
                let ids = ('1'..='9').map(|id| format!("-server-{id}"));
                stable_lines
                    .push(ids.fold(line.to_owned(), |line, id| line.replace(&id, "-server-N")));
            }
            "…" if goes_on && !restarts.is_empty() => {}
            _ => {
                stable_lines.extend(by_id(&mut restarts));
                stable_lines.push(line.to_owned());
            }
        }
    }
    stable_lines.extend(by_id(&mut restarts));
    stable_lines
}

/// Whether the line applies StatefulSets by name. Which server is the canary depends on the leader.
fn applies_servers(line: &str) -> bool {
    split_step_number(line).1.starts_with("apply ") && line.contains("statefulset.apps/")
}

/// Splits off a prefix such as `(2 of 5) `.
fn split_step_number(line: &str) -> (&str, &str) {
    let end = line.find(") ").filter(|_| line.starts_with('('));
    line.split_at(end.map_or(0, |end| end + 2))
}

/// Whether the line restarts a serving server: `restart server 3`.
fn is_restart(line: &str) -> bool {
    let server = split_step_number(line).1.strip_prefix("restart server ");
    let id = server.map(|rest| rest.strip_suffix(LEADER).unwrap_or(rest));
    id.is_some_and(|id| id.parse::<u8>().is_ok())
}

fn by_id(restarts: &mut Vec<&str>) -> Vec<String> {
    let (places, mut restarts): (Vec<&str>, Vec<&str>) =
        restarts.drain(..).map(split_step_number).unzip();
    let leader_last = restarts.last().and_then(|last| last.strip_suffix(LEADER));
    if let (Some(last), Some(bare)) = (restarts.last_mut(), leader_last) {
        *last = bare;
    }
    restarts.sort_unstable();
    let several = 1 < restarts.len();
    let places = places.iter().zip(restarts);
    let mut lines: Vec<String> = places
        .map(|(place, turn)| format!("{place}{turn}"))
        .collect();
    if let Some(last) = lines
        .last_mut()
        .filter(|_| several && leader_last.is_some())
    {
        *last += LEADER;
    }
    lines
}

/// Masks the values in a line that vary between runs.
fn masked(line: &str) -> String {
    let words: Vec<&str> = line.split_whitespace().collect();
    let mask = |(at, word): (usize, &&str)| {
        let before = at.checked_sub(1).map_or("", |before| words[before]);
        let after = words.get(at + 1).copied().unwrap_or_default();
        masked_word(word, before, after)
    };
    let indent = &line[..line.len() - line.trim_start().len()];
    let masked: Vec<String> = words.iter().enumerate().map(mask).collect();
    indent.to_owned() + &masked.join(" ")
}

fn masked_word(word: &str, before: &str, after: &str) -> String {
    let bare = word.trim_end_matches([',', ';']);
    let is_number = !bare.is_empty() && bare.bytes().all(|byte| byte.is_ascii_digit());
    let counted = [
        "Received:",
        "Sent:",
        "Connections:",
        "Outstanding:",
        "count:",
    ];
    let hash = word.split("-config-").nth(1).is_some();
    match word {
        // The asterisk comes from co-located servers.
        "healthy*" => "healthy".to_owned(),
        "leader" | "follower" => "ROLE".to_owned(),
        _ if is_number && (is_leader(before) || after.starts_with("client")) => "N".to_owned(),
        _ if is_number && before.contains('/') => "N".to_owned(),
        _ if is_number && before == "zxid," => "ZXID".to_owned(),
        // A probe is a client for a moment.
        _ if is_number && is_duration(after) => "CLIENTS".to_owned(),
        _ if is_number && counted.contains(&before) => "N".to_owned(),
        // The data size includes the member list, whose addresses vary in length.
        _ if is_number && after.split('.').count() == 3 => "BYTES".to_owned(),
        _ if is_number && (before.starts_with("0x") || before == "epoch") => "EPOCH".to_owned(),
        _ if is_size(bare) => "SIZE".to_owned(),
        // The disk usage, which follows the uptime.
        _ if is_number && is_duration(before) && after.ends_with("Gi") => "SIZE".to_owned(),
        _ if is_duration(bare) || is_timestamp(word) => "TIME".to_owned(),
        _ if bare.starts_with("0x") || hash => "HEX".to_owned(),
        _ if is_node(bare) || is_node(bare.trim_end_matches("):")) => "NODE".to_owned(),
        _ if is_address(bare) => "ADDRESS".to_owned(),
        _ => word.to_owned(),
    }
}

/// Whether this word precedes the leader's ID: `leader 3`, or `healthy 3` from a jsonpath.
fn is_leader(before: &str) -> bool {
    matches!(before, "leader" | "healthy")
}

/// `14s`, `0.0ms`, `3d1h`, `0/0.0/0`.
fn is_duration(word: &str) -> bool {
    let units = word.trim_start_matches(|c: char| c.is_ascii_digit() || "./smhd".contains(c));
    units.is_empty()
        && word.starts_with(|c: char| c.is_ascii_digit())
        && word.ends_with(['s', 'm', 'h', 'd'])
        || word.split('/').count() == 3 && units.is_empty()
}

/// `2026-12-18`, `21:13:04`, or `21:13:04,123` as ZooKeeper logs it.
fn is_timestamp(word: &str) -> bool {
    let numbers = |by: [char; 2]| {
        word.split(by)
            .filter(|it| it.parse::<u16>().is_ok())
            .count()
    };
    let parts = word.split(['-', ':', ',']).count();
    let is_date_or_time = numbers(['-', '-']) == 3 || numbers([':', ':']) == 3;
    parts == 3 && is_date_or_time || parts == 4 && numbers([':', ',']) == 4
}

/// `2.6Ki`
fn is_size(word: &str) -> bool {
    let number = word.strip_suffix("Ki").or(word.strip_suffix("Mi"));
    number.is_some_and(|number| number.parse::<f64>().is_ok())
}

fn is_node(word: &str) -> bool {
    matches!(word, "n1" | "n2" | "n3")
}

fn is_address(word: &str) -> bool {
    let host = word.split(':').next().unwrap_or_default();
    host.parse::<std::net::Ipv4Addr>().is_ok()
}

/// Whether the output matches the page. `…` matches any lines or, after a word, the rest of a line.
pub(crate) fn is_same(shown: &[String], said: &str) -> bool {
    let shown = stable_lines(shown.iter().map(String::as_str));
    fits(&shown, &stable_lines(said.lines()))
}

fn fits(shown: &[String], said: &[String]) -> bool {
    match shown.split_first() {
        None => said.is_empty(),
        Some((line, rest)) if line.trim() == "…" => {
            (0..=said.len()).any(|skip| fits(rest, &said[skip..]))
        }
        Some((line, rest)) => {
            let is_it = said.first().is_some_and(|said| fits_line(line, said));
            is_it && fits(rest, &said[1..])
        }
    }
}

fn fits_line(shown: &str, said: &str) -> bool {
    match shown.strip_suffix('…') {
        Some(beginning) => said.starts_with(beginning),
        None => shown == said,
    }
}
