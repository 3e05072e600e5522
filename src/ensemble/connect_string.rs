//! Client connection strings: `host:port,host:port/chroot`.
//!
//! The syntax follows `org.apache.zookeeper.client.ConnectStringParser` of ZooKeeper 3.9.

use std::fmt;
use std::net::Ipv6Addr;

use crate::ensemble::Chroot;
use crate::ensemble::ServerId;

/// A host and a port.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Address {
    host: String,
    port: u16,
}

/// A host that is neither a DNS name nor an IP address.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is neither a DNS name nor an IP address")]
pub(crate) struct InvalidHost(String);

impl Address {
    /// Creates an address from a DNS name or an IP address without brackets.
    ///
    /// # Errors
    /// Fails for any other host, which a connection string cannot contain.
    pub(crate) fn new(host: &str, port: u16) -> Result<Self, InvalidHost> {
        if is_ipv6(host) || is_dns_name(host) {
            let host = host.to_owned();
            return Ok(Self { host, port });
        }
        Err(InvalidHost(host.to_owned()))
    }

    /// Returns the host. An IPv6 address has no brackets.
    pub(crate) fn host(&self) -> &str {
        &self.host
    }

    /// The port.
    pub(crate) fn port(&self) -> u16 {
        self.port
    }

    /// Returns the host for use in `host:port`, with an IPv6 address in brackets.
    pub(crate) fn bracketed_host(&self) -> String {
        if self.is_ipv6() {
            format!("[{}]", self.host)
        } else {
            self.host.clone()
        }
    }

    pub(crate) fn is_ipv6(&self) -> bool {
        is_ipv6(&self.host)
    }
}

/// Always includes the port, even the default 2181.
impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.bracketed_host(), self.port)
    }
}

fn is_ipv6(host: &str) -> bool {
    host.parse::<Ipv6Addr>().is_ok()
}

/// Whether `text` is a DNS name. IPv4 addresses match too.
pub(crate) fn is_dns_name(text: &str) -> bool {
    let letter = |c: char| c.is_ascii_alphanumeric();
    let label = |label: &str| {
        !label.is_empty()
            && label.len() <= 63
            && label.starts_with(letter)
            && label.ends_with(letter)
            && label.chars().all(|c| letter(c) || c == '-' || c == '_')
    };
    text.len() <= 253 && text.split('.').all(label)
}

/// Returns the DNS name of a Service, such as `zk-client.prod.svc`, followed by the cluster domain
/// if one is given.
pub(crate) fn service_host(service: &str, namespace: &str, domain: Option<&str>) -> String {
    let domain = domain.map_or_else(String::new, |domain| format!(".{domain}"));
    format!("{service}.{namespace}.svc{domain}")
}

/// A client address with its Service and, if there is only one, the server behind it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Route {
    /// The address that clients connect to.
    pub(crate) address: Address,
    /// The Service's name.
    pub(crate) service: String,
    /// The only server behind the address, or `None` if any server may respond.
    pub(crate) server: Option<ServerId>,
}

/// A client connection string.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ConnectString {
    /// The addresses of the ensemble. Never empty.
    pub(crate) routes: Vec<Route>,
    /// The chroot suffix.
    pub(crate) chroot: Chroot,
}

impl ConnectString {
    /// Returns the comma-separated addresses without the chroot.
    pub(crate) fn hosts(&self) -> String {
        let texts: Vec<String> = self.addresses().map(ToString::to_string).collect();
        texts.join(",")
    }

    /// Returns the addresses in order.
    pub(crate) fn addresses(&self) -> impl Iterator<Item = &Address> {
        self.routes.iter().map(|route| &route.address)
    }

    /// Returns the port that all addresses share, or `None` if they differ.
    pub(crate) fn port(&self) -> Option<u16> {
        let first = self.addresses().next()?.port();
        self.addresses()
            .all(|address| address.port() == first)
            .then_some(first)
    }
}

/// Formats the addresses, followed by the chroot.
impl fmt::Display for ConnectString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.hosts(), self.chroot)
    }
}

#[cfg(test)]
pub(crate) mod fixture;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ensemble::connect_string::fixture::string;

    #[test]
    fn as_the_parser_reads_it() {
        for (hosts, chroot, text) in [
            (
                &["zk-client.prod.svc:2181"][..],
                "/",
                "zk-client.prod.svc:2181",
            ),
            (&["a:2181", "b:2182"], "/kafka", "a:2181,b:2182/kafka"),
            (&["10.0.0.1:32181"], "/a/b", "10.0.0.1:32181/a/b"),
            (
                &["fd00::1:2181", "::1:2181"],
                "/",
                "[fd00::1]:2181,[::1]:2181",
            ),
            (&["fd00::1:2181"], "/c", "[fd00::1]:2181/c"),
        ] {
            assert_eq!(string(hosts, chroot).to_string(), text);
        }
    }

    #[test]
    fn hosts_are_names_or_addresses() {
        let long = ["a".repeat(63).as_str(); 4].join(".");
        for host in [
            "a",
            "a-b.c",
            "1.2.3.4",
            "::1",
            "fd00::1",
            "lb_1.example.com",
            "x.elb.amazonaws.com",
        ] {
            assert!(Address::new(host, 1).is_ok(), "{host}");
        }
        for host in [
            "",
            ".",
            "a.",
            ".a",
            "a..b",
            "-a",
            "a-",
            "a b",
            "a/b",
            "a,b",
            "a:1",
            "[::1]",
            "\u{1b}[31m",
            "é",
            "fe80::1%eth0",
            &long,
        ] {
            assert!(Address::new(host, 1).is_err(), "{host}");
        }
        let error = Address::new("\u{1b}[31m", 1).unwrap_err();
        assert_eq!(
            error.to_string(),
            r#""\u{1b}[31m" is neither a DNS name nor an IP address"#
        );
    }

    #[test]
    fn one_port_or_none() {
        assert_eq!(string(&["a:1", "b:1"], "/").port(), Some(1));
        assert_eq!(string(&["a:1", "b:2"], "/").port(), None);
    }
}
