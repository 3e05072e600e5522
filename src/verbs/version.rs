//! `version`: prints the versions of the plugin and the API server.
//! `view::version` renders them.

use clap::Args;
use clap::ValueEnum;

use crate::cluster::Cluster;
use crate::cluster::api_client::client::platform;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;
use crate::error::Error;
use crate::error::Exit;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Ui;
use crate::ui::format::serialize;
use crate::view::version::ClientVersion;
use crate::view::version::VersionView;

/// Examples of `version`, which needs no permissions.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "version",
    group: Group::Other,
    place: 0,
    examples: &[(
        "Print the version without contacting the API server",
        "version --client",
    )],
    needs: &[],
    formats: &["json", "yaml"],
};

/// Print the versions of the plugin and of the API server
#[derive(Args, Debug)]
pub(crate) struct VersionArgs {
    /// Print only the plugin's version, without contacting a server
    #[arg(long)]
    pub(crate) client: bool,
    /// Output format: json, yaml [default: plain text]
    #[arg(
        short = 'o',
        long,
        value_enum,
        value_name = "FORMAT",
        hide_possible_values = true
    )]
    output: Option<VersionFormat>,
}

/// How the versions are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum VersionFormat {
    /// As JSON
    Json,
    /// As YAML
    Yaml,
}

/// Prints the versions. If the API server's is unavailable, prints the others and then fails.
pub(crate) async fn run(
    ui: &Ui,
    args: &VersionArgs,
    reach: impl AsyncFnOnce() -> Result<Cluster, Error>,
) -> Result<Exit, Error> {
    let mut view = VersionView {
        client_version: client_version(),
        zookeeper_version: DEFAULT_IMAGE
            .rsplit(':')
            .next()
            .unwrap_or_default()
            .to_owned(),
        server_version: None,
    };
    let server = if args.client {
        Ok(None)
    } else {
        server_version(reach).await.map(Some)
    };
    let failed = server.map(|server| view.server_version = server).err();
    ui.data(&match args.output {
        None => view.lines(),
        Some(VersionFormat::Json) => serialize::json(&view)?,
        Some(VersionFormat::Yaml) => serialize::yaml(&view)?,
    })?;
    failed.map_or(Ok(Exit::Success), Err)
}

async fn server_version(
    reach: impl AsyncFnOnce() -> Result<Cluster, Error>,
) -> Result<serde_json::Value, Error> {
    Ok(reach().await?.version().await?)
}

fn client_version() -> ClientVersion {
    ClientVersion {
        major: env!("CARGO_PKG_VERSION_MAJOR").to_owned(),
        minor: env!("CARGO_PKG_VERSION_MINOR").to_owned(),
        git_version: concat!("v", env!("CARGO_PKG_VERSION")).to_owned(),
        git_commit: option_env!("KUBECTL_ZK_COMMIT").map(str::to_owned),
        platform: platform(),
    }
}
