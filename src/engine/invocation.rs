//! One run of a verb: the terminal, and connections to clusters that open on first use.

use futures::future::LocalBoxFuture;
use tokio::sync::OnceCell;

use crate::cluster::Cluster;
use crate::cluster::Connection;
use crate::cluster::api_client::env::Env;
use crate::cluster::fault::config_error::BadConfig;
use crate::cluster::namespace;
use crate::engine::Context;
use crate::error::Error;
use crate::ui::Ui;

/// Opens a connection. Tests supply an in-memory cluster.
type Connector<'a> = &'a dyn Fn(Connection) -> LocalBoxFuture<'a, Result<Cluster, Error>>;

pub(crate) struct Invocation<'a> {
    pub(crate) ui: &'a Ui,
    /// The connection flags.
    pub(crate) connection: Connection,
    connector: Connector<'a>,
    cluster: OnceCell<Cluster>,
    destination: OnceCell<Cluster>,
}

impl<'a> Invocation<'a> {
    pub(crate) fn new(ui: &'a Ui, connection: Connection, connector: Connector<'a>) -> Self {
        Self {
            ui,
            connection,
            connector,
            cluster: OnceCell::new(),
            destination: OnceCell::new(),
        }
    }

    /// Returns the context for the cluster that the flags select. The first call connects.
    pub(crate) async fn context(&self) -> Result<Context<'_>, Error> {
        let cluster = self.cluster.get_or_try_init(|| self.connect()).await?;
        Ok(Context {
            ui: self.ui,
            cluster,
        })
    }

    /// Like `context`, for the one other cluster or namespace that a verb may write to. `--admin-port`
    /// does not apply to it.
    pub(crate) async fn destination_context(
        &self,
        connection: Connection,
    ) -> Result<Context<'_>, Error> {
        let connect =
            async || Ok::<_, Error>((self.connector)(connection).await?.with_admin_port(None));
        let cluster = self.destination.get_or_try_init(connect).await?;
        Ok(Context {
            ui: self.ui,
            cluster,
        })
    }

    /// Opens a connection that the caller owns.
    pub(crate) async fn connect(&self) -> Result<Cluster, Error> {
        let cluster = (self.connector)(self.connection.clone()).await?;
        self.ui
            .reword(|it| it.namespace = Some(cluster.namespace.clone()));
        Ok(cluster)
    }

    /// Resolves the namespace without connecting.
    pub(crate) fn namespace(&self) -> Result<String, BadConfig> {
        namespace(&self.connection, &Env::from_process())
    }

    /// Prints the API servers' remaining warnings, which may explain a failure.
    pub(crate) fn print_api_warnings(&self) {
        for cluster in self.cluster.get().into_iter().chain(self.destination.get()) {
            Context {
                ui: self.ui,
                cluster,
            }
            .print_api_warnings();
        }
    }
}
