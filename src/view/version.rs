//! The output of `version`.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Map;
use serde_json::Value;

use crate::ui::terminal::escape;

/// The versions of the plugin and the API server, with the keys of `kubectl version`.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Versions", deny_unknown_fields)]
#[expect(clippy::struct_field_names, reason = "they are kubectl's")]
pub(crate) struct VersionView {
    /// The plugin's version.
    pub(crate) client_version: ClientVersion,
    /// The ZooKeeper version of the default image.
    pub(crate) zookeeper_version: String,
    /// The API server's version information, unmodified.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Map<String, Value>")]
    pub(crate) server_version: Option<Value>,
}

/// The plugin's version.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct ClientVersion {
    /// The major version: `0` in `v0.1.2`.
    pub(crate) major: String,
    /// The minor version: `1` in `v0.1.2`.
    pub(crate) minor: String,
    /// The full version, with a leading `v` as in kubectl.
    pub(crate) git_version: String,
    /// The commit of a build from Git, with `-dirty` if the sources differed from it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub(crate) git_commit: Option<String>,
    /// The operating system and architecture, such as `linux/amd64`.
    pub(crate) platform: String,
}

impl VersionView {
    /// Renders one line per version.
    pub(crate) fn lines(&self) -> String {
        let client = &self.client_version.git_version;
        let commit = self.client_version.git_commit.as_ref();
        let commit = commit.map_or(String::new(), |commit| format!("Git Commit: {commit}\n"));
        let ours = format!(
            "Client Version: {client}\n{commit}Default ZooKeeper Version: {}\n",
            self.zookeeper_version
        );
        let server = self.server_version.as_ref().map(|server| {
            let version = server["gitVersion"].as_str().unwrap_or("<unknown>");
            format!("Server Version: {}\n", escape::line(version))
        });
        ours + &server.unwrap_or_default()
    }
}
