//! Generates the JSON schemas in `docs/schemas` from the view types.

use schemars::JsonSchema;
use schemars::Schema;
use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;
use serde_json::Value;

use crate::apply::view::DiffView;
use crate::backup::view::ContentsView;
use crate::security::view::tls_status::TlsStatus;
use crate::security::view::users::UserList;
use crate::tools::view::connection::Connection;
use crate::tools::view::exec_json::AnswerList;
use crate::tools::view::top::TopView;
use crate::view::backup_summary::BackupView;
use crate::view::check::CheckView;
use crate::view::history::ChangeHistory;
use crate::view::log_json_and_excerpts::LogLine;
use crate::view::preflight::PreflightView;
use crate::view::status::EnsembleStatus;
use crate::view::status_list::EnsembleList;
use crate::view::steps::StepsView;
use crate::view::version::VersionView;
use crate::znode::view::acls::AclList;
use crate::znode::view::acls::AuditView;
use crate::znode::view::detail::ZnodeView;
use crate::znode::view::event::EventView;
use crate::znode::view::history::HistoryView;
use crate::znode::view::list::ZnodeList;
use crate::znode::view::quotas::QuotaList;
use crate::znode::view::usage::UsageView;

/// Returns the name and schema of each view. A view is named after its verb where that is
/// unambiguous.
pub fn schemas() -> Vec<(&'static str, Schema)> {
    vec![
        ("backup", schema::<BackupView>()),
        ("backup-contents", schema::<ContentsView>()),
        ("check", schema::<CheckView>()),
        ("connection-string", schema::<Connection>()),
        ("diff", schema::<DiffView>()),
        ("exec", schema::<AnswerList>()),
        ("history", schema::<ChangeHistory>()),
        ("logs", schema::<LogLine>()),
        ("preflight", schema::<PreflightView>()),
        ("status", schema::<EnsembleStatus>()),
        ("status-list", schema::<EnsembleList>()),
        ("steps", schema::<StepsView>()),
        ("tls-status", schema::<TlsStatus>()),
        ("top", schema::<TopView>()),
        ("user-list", schema::<UserList>()),
        ("version", schema::<VersionView>()),
        ("znode", schema::<ZnodeView>()),
        ("znode-acl-audit", schema::<AuditView>()),
        ("znode-acl-list", schema::<AclList>()),
        ("znode-event", schema::<EventView>()),
        ("znode-history", schema::<HistoryView<'_>>()),
        ("znode-list", schema::<ZnodeList>()),
        ("znode-quota-list", schema::<QuotaList>()),
        ("znode-usage", schema::<UsageView>()),
    ]
}

/// Generates the schema for serializing `T`.
fn schema<T: JsonSchema>() -> Schema {
    let settings = SchemaSettings::draft2020_12().for_serialize();
    let settings = settings.with_transform(RecursiveTransform(normalize));
    settings.into_generator().into_root_schema_for::<T>()
}

/// Removes schemars' number formats, which strict validators reject, and unwraps the lines of
/// descriptions.
fn normalize(schema: &mut Schema) {
    schema.remove("format");
    if let Some(Value::String(text)) = schema.get_mut("description") {
        let paragraphs = text.split("\n\n").map(|lines| lines.replace('\n', " "));
        *text = paragraphs.collect::<Vec<_>>().join("\n\n");
    }
}

#[cfg(test)]
mod tests;
