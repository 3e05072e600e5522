//! The output of `connection-string`: by default only the string, and with `-o` a table or JSON of
//! its addresses. `software` chooses the format for a client application, and `objects` builds
//! Kubernetes objects.

pub(crate) mod client_security;
pub(crate) mod config_files;
pub(crate) mod objects;
mod patroni_and_solr_operator;
pub(crate) mod shell;
pub(crate) mod software;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::ConnectString;
use crate::ensemble::ServerId;
use crate::ensemble::connect_string::Route;
use crate::tools::view::connection::client_security::ClientSecurity;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::view::API_VERSION;
use crate::view::server_status::optional_cell;

/// A connection string and its components.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ConnectionString", deny_unknown_fields)]
#[expect(
    clippy::struct_field_names,
    reason = "the fields are those of the JSON output"
)]
pub(crate) struct Connection {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "ConnectionString"))]
    kind: &'static str,
    /// The ensemble's name.
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// The connection string for clients.
    pub(crate) connection_string: String,
    /// The addresses in the connection string.
    pub(crate) hosts: Vec<Host>,
    /// The znode that clients see as their root; null if they see the whole tree.
    pub(crate) chroot: Option<String>,
    /// Whether the addresses are reachable from outside the cluster.
    pub(crate) external: bool,
    /// The client's TLS and login settings; absent if it needs none.
    #[serde(default, skip_serializing_if = "ClientSecurity::is_empty")]
    pub(crate) security: ClientSecurity,
}

/// One address.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
#[expect(
    clippy::struct_field_names,
    reason = "the fields are those of the JSON output"
)]
pub(crate) struct Host {
    /// The host name or IP address. An IPv6 address has no brackets.
    pub(crate) host: String,
    /// The port.
    pub(crate) port: u16,
    /// The Service that provides the address.
    pub(crate) service: String,
    /// The one server behind the address; null if it routes to any server.
    #[schemars(with = "Option<ServerId>")]
    pub(crate) server: Option<u8>,
}

impl Connection {
    /// The view of an ensemble's connection string.
    pub(crate) fn new(name: &str, namespace: &str, string: &ConnectString, external: bool) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "ConnectionString",
            name: name.to_owned(),
            namespace: namespace.to_owned(),
            connection_string: string.to_string(),
            hosts: string.routes.iter().map(Host::new).collect(),
            chroot: string.chroot.path().map(str::to_owned),
            external,
            security: ClientSecurity::default(),
        }
    }
}

impl Host {
    fn new(route: &Route) -> Self {
        Self {
            host: route.address.host().to_owned(),
            port: route.address.port(),
            service: route.service.clone(),
            server: route.server.map(ServerId::get),
        }
    }
}

impl View for Connection {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["host", "port", "service", "server"]);
        for host in &self.hosts {
            table.row([
                Cell::new(&host.host),
                Cell::new(host.port.to_string()),
                Cell::new(&host.service),
                optional_cell(host.server.map(|id| id.to_string())),
            ]);
        }
        table
    }

    fn names(&self) -> Vec<String> {
        let names = self
            .hosts
            .iter()
            .map(|host| format!("service/{}", host.service));
        let mut names: Vec<String> = names.collect();
        names.dedup();
        names
    }

    /// Prints only the string, for scripts. It needs no escaping: hosts were validated when read,
    /// and the chroot is the user's input.
    fn text(&self, look: TextOptions) -> String {
        if look.wide {
            return self.table(true).render(look.headers, look.table_style());
        }
        format!("{}\n", self.connection_string)
    }
}
