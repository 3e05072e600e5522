//! Defines the output of `tls status`: the table's columns, such as a certificate's issuer and
//! expiry, and the JSON fields.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::certificate::TrustDomain;
use crate::ensemble::certificate::client_secret::ClientSecret;
use crate::ensemble::formatting::servers;
use crate::ensemble::intent::security_settings::AuthScheme;
use crate::ensemble::intent::security_settings::SecuritySettings;
use crate::ensemble::observed::security_state::Handshake;
use crate::health::finding::Finding;
use crate::text::wording::Wording;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::ui::format::table::Cell;
use crate::ui::terminal::escape;
use crate::view::API_VERSION;
use crate::view::status::FindingView;

/// The certificates that an ensemble's servers present.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct TlsStatus {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "TlsStatus"))]
    kind: &'static str,
    /// The ensemble's name.
    name: String,
    /// The ensemble's namespace.
    namespace: String,
    /// The mode of the client ports: `off`, `both` or `only`. While the quorum ports get TLS at the same
    /// time, `both` is `accepting` and then `connecting`.
    mode: &'static str,
    /// The scheme with which clients must authenticate, if any.
    require_auth: Option<&'static str>,
    /// One entry for each server and kind of port.
    items: Vec<ServedPort>,
    /// The readable Secrets that `tls client` wrote.
    client_secrets: Vec<ClientSecretView>,
    /// The findings about certificates and logins.
    findings: Vec<FindingView>,
}

/// The result of a handshake with one server.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[schemars(deny_unknown_fields)]
struct ServedPort {
    /// The server's id.
    server: ServerId,
    /// The kind of port.
    port: TrustDomain,
    /// The certificate, or null if it is unknown.
    certificate: Option<ServedCertificate>,
    /// Why the certificate is unknown.
    error: Option<String>,
}

/// A certificate that a server presents.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
struct ServedCertificate {
    /// The subject's distinguished name.
    subject: String,
    /// The issuer's distinguished name.
    issuer: String,
    /// The serial number, in hexadecimal.
    serial: String,
    /// The DNS names and IP addresses.
    names: BTreeSet<String>,
    /// The start of the validity period (RFC 3339).
    not_before: String,
    /// The end of the validity period (RFC 3339).
    not_after: String,
    /// The CAs whose certificates the server accepts at this port.
    trusts: BTreeSet<String>,
}

/// A Secret with a client certificate.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ClientSecret", deny_unknown_fields)]
struct ClientSecretView {
    /// The Secret's name.
    name: String,
    /// The issuer's distinguished name, or null if the Secret has no certificate.
    issuer: Option<String>,
    /// The end of the validity period (RFC 3339), or null if the Secret has no certificate.
    not_after: Option<String>,
}

impl ClientSecretView {
    fn new(secret: &ClientSecret) -> Self {
        let certificate = secret.contents.certificate();
        Self {
            name: secret.name.clone(),
            issuer: certificate.map(|it| it.issuer.clone()),
            not_after: certificate.map(|it| time(it.not_after)),
        }
    }

    fn cells(&self) -> [Cell; 3] {
        let expiry = self.not_after.as_ref().map(|it| &it[..10]);
        [Some(&*self.name), self.issuer.as_deref(), expiry]
            .map(|it| it.map_or_else(Cell::unknown, Cell::new))
    }
}

fn time(seconds: i64) -> String {
    Timestamp::from_second(seconds)
        .unwrap_or(Timestamp::MAX)
        .to_string()
}

impl From<&Handshake> for ServedCertificate {
    fn from(
        Handshake {
            certificate,
            trusted,
            ..
        }: &Handshake,
    ) -> Self {
        Self {
            subject: certificate.subject.clone(),
            issuer: certificate.issuer.clone(),
            serial: certificate.serial.clone(),
            names: certificate.names.clone(),
            not_before: time(certificate.not_before),
            not_after: time(certificate.not_after),
            trusts: trusted.clone(),
        }
    }
}

impl TlsStatus {
    pub(crate) fn new(
        seen: &Observed,
        settings: &SecuritySettings,
        findings: &[Finding],
        wording: &Wording,
    ) -> Self {
        let item = |port: TrustDomain, server: ServerId| {
            let handshake = seen
                .inspection
                .security()
                .and_then(|it| it.handshakes.get(&(port, server)).cloned());
            let handshake = handshake.unwrap_or_else(|| Err("it does not run with TLS".to_owned()));
            ServedPort {
                server,
                port,
                certificate: handshake.as_ref().ok().map(Into::into),
                error: handshake.err(),
            }
        };
        let ports = settings.domains().iter().copied();
        Self {
            api_version: API_VERSION,
            kind: "TlsStatus",
            name: seen.name.to_string(),
            namespace: seen.namespace.clone(),
            mode: settings.stage().words().0,
            require_auth: settings.require_auth.map(AuthScheme::as_str),
            items: ports
                .flat_map(|port| seen.members.keys().map(move |id| item(port, *id)))
                .collect(),
            client_secrets: seen
                .inspection
                .security()
                .iter()
                .flat_map(|it| &it.clients.found)
                .map(ClientSecretView::new)
                .collect(),
            findings: findings
                .iter()
                .map(|it| FindingView::new(it, wording))
                .collect(),
        }
    }
}

impl View for TlsStatus {
    fn table(&self, wide: bool) -> Table {
        let columns = if wide { 8 } else { 5 };
        let heads = [
            "server",
            "port",
            "issuer",
            "valid from",
            "expires",
            "subject",
            "serial",
            "trusts",
        ];
        let mut table = Table::new(&heads[..columns]);
        for item in &self.items {
            let known = item.certificate.iter().flat_map(|it| {
                let trusts = Vec::from_iter(it.trusts.clone()).join("; ");
                [
                    &it.issuer,
                    &it.not_before[..10],
                    &it.not_after[..10],
                    &it.subject,
                    &it.serial,
                    &trusts,
                ]
                .map(Cell::new)
            });
            let keys = [
                Cell::new(item.server.to_string()),
                Cell::new(item.port.as_str()),
            ];
            table.row(
                keys.into_iter()
                    .chain(known)
                    .chain(std::iter::repeat_with(Cell::unknown))
                    .take(columns),
            );
        }
        table.with_key_columns(2)
    }

    fn names(&self) -> Vec<String> {
        vec![format!("ensemble/{}", self.name)]
    }

    fn text(&self, look: TextOptions) -> String {
        let auth = self
            .require_auth
            .map_or("anonymous clients are admitted".to_owned(), |it| {
                format!("clients must authenticate with {it}")
            });
        let mut parts = vec![format!(
            "ensemble/{}: TLS mode {}, {auth}\n",
            self.name, self.mode
        )];
        parts.extend((!self.items.is_empty()).then(|| {
            self.table(look.wide)
                .render(look.headers, look.table_style())
        }));
        if !self.client_secrets.is_empty() {
            let mut table = Table::new(vec!["client secret", "issuer", "expires"]);
            for secret in &self.client_secrets {
                table.row(secret.cells());
            }
            parts.push(table.render(look.headers, look.table_style()));
        }
        let mut servers_by_names: BTreeMap<&BTreeSet<String>, Vec<ServerId>> = BTreeMap::new();
        let mut errors = String::new();
        for item in &self.items {
            match (&item.certificate, &item.error) {
                (Some(it), _) if look.wide && item.port == TrustDomain::Client => servers_by_names
                    .entry(&it.names)
                    .or_default()
                    .push(item.server),
                (_, Some(why)) => {
                    errors += &(escape::line(&format!(
                        "server {}, {} port: {why}",
                        item.server,
                        item.port.as_str()
                    )) + "\n");
                }
                _ => {}
            }
        }
        for (names, ids) in servers_by_names {
            let names: Vec<String> = names
                .iter()
                .map(|it| format!("  {}\n", escape::line(it)))
                .collect();
            parts.push(format!(
                "names on the client port of {}:\n{}",
                servers(ids.into_iter()),
                names.concat()
            ));
        }
        parts.push(errors);
        parts.push(self.findings.iter().map(|it| it.lines(look)).collect());
        parts.retain(|it| !it.is_empty());
        parts.join("\n")
    }
}
