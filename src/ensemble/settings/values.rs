//! Parses the values of settings, for flags and for the fields of an ensemble file.
//! These include labels, tolerations, the namespaces and CIDRs of `--allow-from`, and
//! `--shutdown-delay`, whose upper limit is here.

use std::collections::BTreeMap;
use std::net::IpAddr;

use ipnet::IpNet;

use crate::ensemble::duration::duration;
use crate::ensemble::intent::labels;
use crate::ensemble::intent::network_policy::ALL_NAMESPACES;
use crate::ensemble::intent::network_policy::ClientSource;
use crate::ensemble::intent::network_policy::parse_cidr;
use crate::ensemble::intent::placement::Toleration;

/// A key and its new value. `None` removes the key, as in `kubectl label`.
pub(crate) type Edit = (String, Option<String>);

/// Parses `KEY=VALUE` or `KEY-` with a valid label or annotation key.
pub(super) fn key_value(text: &str) -> Result<Edit, String> {
    let (key, value) = match (text.split_once('='), text.strip_suffix('-')) {
        (Some((key, value)), _) => (key, Some(value.to_owned())),
        (None, Some(key)) => (key, None),
        (None, None) => ("", None),
    };
    if key.is_empty() {
        Err("expected KEY=VALUE".to_owned())
    } else {
        Ok((label_key(key)?, value))
    }
}

/// Parses `KEY=VALUE` or `KEY-` with a valid label key and value.
pub(crate) fn label(text: &str) -> Result<Edit, String> {
    let (key, value) = key_value(text)?;
    let may_be = |value: &String| value.is_empty() || labels::is_label_value(value);
    match value.as_ref().filter(|value| !may_be(value)) {
        None => Ok((key, value)),
        Some(value) => Err(format!(
            "{value:?} is not a valid label value: at most 63 letters, digits, '-', '_' and '.'"
        )),
    }
}

/// Parses an annotation edit, rejecting the plugin's own prefix.
pub(crate) fn annotation(text: &str) -> Result<Edit, String> {
    if text.starts_with("kubectl-zk/") {
        Err("annotations that begin with kubectl-zk/ are reserved for the plugin".to_owned())
    } else {
        key_value(text)
    }
}

pub(crate) fn object_name(text: &str) -> Result<String, String> {
    if labels::is_object_name(text) {
        Ok(text.to_owned())
    } else {
        Err("an object name may contain only lower-case letters, digits, '-' and '.'".to_owned())
    }
}

pub(crate) fn label_key(text: &str) -> Result<String, String> {
    if labels::is_label_key(text) {
        Ok(text.to_owned())
    } else {
        Err(format!(
            "{text:?} is not a valid key: use [DOMAIN/]NAME, a name of at most 63 letters, digits, '-', '_' and '.'"
        ))
    }
}

pub(super) fn cidr(text: &str) -> Result<String, String> {
    parse_cidr(text)
        .map(|_| text.to_owned())
        .ok_or_else(|| "expected a CIDR, such as 10.0.0.0/8".to_owned())
}

/// `KEY`, `KEY=VALUE`, `KEY:EFFECT`, `KEY=VALUE:EFFECT`, `*` or `*:EFFECT`.
pub(super) fn toleration(text: &str) -> Result<Toleration, String> {
    let (taint, effect) = match text.split_once(':') {
        Some((taint, effect)) => (taint, Some(effect)),
        None => (text, None),
    };
    if effect
        .is_some_and(|effect| !["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect))
    {
        return Err("the effect must be NoSchedule, PreferNoSchedule or NoExecute".to_owned());
    }
    let (key, value) = taint
        .split_once('=')
        .map_or((taint, None), |(key, value)| (key, Some(value)));
    if key.is_empty() {
        return Err("a taint needs a key".to_owned());
    }
    Ok(Toleration {
        key: (taint != "*").then(|| key.to_owned()),
        value: value.map(str::to_owned),
        effect: effect.map(str::to_owned),
    })
}

/// A user id, or `none`.
pub(super) fn user(text: &str) -> Result<Option<i64>, String> {
    match text {
        "none" => Ok(None),
        "0" => Err("ZooKeeper must not run as root".to_owned()),
        _ => text
            .parse()
            .ok()
            .filter(|uid| 0 < *uid)
            .map(Some)
            .ok_or_else(|| "expected a user id or none".to_owned()),
    }
}

/// Whole seconds. The upper limit leaves a server half of its pod's grace period to stop.
pub(super) fn shutdown_delay(text: &str) -> Result<u32, String> {
    let delay = duration(text)?;
    u32::try_from(delay.as_secs())
        .ok()
        .filter(|seconds| delay.subsec_nanos() == 0 && (1..=30).contains(seconds))
        .ok_or_else(|| "expected whole seconds from 1s to 30s".to_owned())
}

pub(super) fn client_source(text: &str) -> Result<ClientSource, String> {
    let (namespace, selector) = match (text.contains('='), text.split_once(':')) {
        (true, Some((namespace, selector))) => (Some(namespace), Some(selector)),
        (true, None) => (None, Some(text)),
        (false, _) => match text.split('/').next().and_then(|it| it.parse().ok()) {
            Some(address) => return network(text, address).map(ClientSource::Cidr),
            None => (Some(text), None),
        },
    };
    if let Some(name) = namespace.filter(|it| *it != ALL_NAMESPACES && !labels::is_namespace(it)) {
        return Err(format!(
            "{name:?} is not a namespace; expected NAMESPACE, KEY=VALUE, NAMESPACE:KEY=VALUE or a CIDR, one per flag"
        ));
    }
    let mut labels: BTreeMap<String, String> = BTreeMap::new();
    for pair in selector.into_iter().flat_map(|it| it.split(',')) {
        let (key, Some(value)) = label(pair)? else {
            return Err(format!("expected KEY=VALUE, not {pair:?}"));
        };
        if labels.insert(key.clone(), value).is_some() {
            return Err(format!(
                "a pod has only one value for {key}; repeat the flag for each value"
            ));
        }
    }
    Ok(ClientSource::Pods {
        namespace: namespace.map(str::to_owned),
        labels,
    })
}

/// Parses a CIDR that starts with `address`. One with host bits could mean the host or its network.
fn network(text: &str, address: IpAddr) -> Result<String, String> {
    let host = IpNet::from(address);
    let Some(prefix) = text
        .split_once('/')
        .and_then(|(_, it)| it.parse::<u32>().ok())
    else {
        return Err(format!(
            "expected a CIDR, such as {host} for this address alone"
        ));
    };
    let cidr = cidr(text)?;
    let first = parse_cidr(text).map_or(address, |it| it.network());
    if first != address {
        return Err(format!(
            "the address has bits beyond its prefix; use {first}/{prefix} for the network, or {host} for this address alone"
        ));
    }
    Ok(cidr)
}

pub(super) fn certificate_name(text: &str) -> Result<String, String> {
    let name = text.to_ascii_lowercase();
    match text.parse::<IpAddr>() {
        Ok(address) => Ok(address.to_string()),
        Err(_) if labels::is_object_name(name.strip_prefix("*.").unwrap_or(&name)) => Ok(name),
        Err(_) => Err("expected a DNS name, *.DOMAIN or an IP address, without a port".to_owned()),
    }
}

/// Returns the choice that the text names, in any case.
pub(super) fn one_of(choices: &[&str], text: &str) -> Result<String, String> {
    let found = choices.iter().find(|it| it.eq_ignore_ascii_case(text));
    found
        .map(ToString::to_string)
        .ok_or_else(|| format!("expected one of {}", choices.join(", ")))
}

/// Returns the key of a `KEY-` argument.
pub(crate) fn removed_key(text: &str) -> Option<&str> {
    let key = text.strip_suffix('-')?;
    (!key.is_empty() && !key.contains('=')).then_some(key)
}
