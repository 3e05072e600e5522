//! `export`: prints the ensemble file that declares an ensemble as it is.
//! `fields` builds the file's `spec`, and omits the defaults.

mod fields;

use clap::Args;
use clap::ValueEnum;
use serde_json::json;

use crate::apply::flags::ensemble_file::API_VERSION;
use crate::apply::flags::ensemble_file::KIND;
use crate::apply::flags::ensemble_file::Spec;
use crate::apply::workflow::certificates;
use crate::apply::workflow::desired;
use crate::apply::workflow::monitoring;
use crate::apply::workflow::schedule;
use crate::apply::workflow::users;
use crate::engine::Context;
use crate::engine::ensemble_lookup::missing_permissions_hint;
use crate::engine::ensemble_lookup::require_managed;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Declaration;
use crate::ensemble::diff::Naming;
use crate::ensemble::settings;
use crate::ensemble::store::file_defaults::FileDefaults;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::text::Text;
use crate::text::text;
use crate::ui::format::serialize;

const WHY_CONNECT: &str = "the users' paths, from the ACLs";

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "export",
    group: Group::Look,
    place: 3,
    examples: &[
        (
            "Print the file of an ensemble, to keep it in Git",
            "export zk",
        ),
        ("Print it as JSON", "export zk -o json"),
    ],
    needs: &[
        required("pods", "list", "the servers"),
        required("configmaps", "list", "the intent"),
        required(STATEFUL_SETS, "list", "the existing servers"),
        required(DISKS, "list", "whether everything can be seen"),
        required("services", "list", "whether everything can be seen"),
        required(BUDGETS, "list", "whether everything can be seen"),
        required("secrets", "get", "the users and client certificates"),
        required(
            "cronjobs.batch",
            "get",
            "the backup schedule, if there is one",
        ),
        optional(PORT_FORWARD, "get", WHY_CONNECT),
        optional(PORT_FORWARD, "create", WHY_CONNECT),
    ],
    formats: &["json", "yaml"],
};

/// Print an ensemble as a file for `apply -f`
///
/// The file has the image, the settings that differ from the defaults, the users, the client
/// certificates, the backup schedule and monitoring. Passwords and keys stay in their Secrets.
#[derive(Args, Debug)]
pub(crate) struct ExportArgs {
    /// Name of the ensemble [default: the only one in the namespace]
    #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
    pub(crate) name: EnsembleName,
    /// Output format: json or yaml
    #[arg(
        short = 'o',
        long,
        value_enum,
        default_value = "yaml",
        hide_possible_values = true,
        value_name = "FORMAT"
    )]
    output: FileFormat,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum FileFormat {
    Json,
    Yaml,
}

pub(crate) async fn run(context: &Context<'_>, args: ExportArgs) -> Result<Exit, Error> {
    let name = &args.name;
    let seen = require_managed(context, name, "export").await?;
    let state = Declaration {
        ensemble: goal(&seen)?,
        users: Box::pin(users::current(context, &seen)).await?,
        client_certificates: Box::pin(certificates::current(context, &seen)).await?,
        monitoring: Box::pin(monitoring::current(context, &seen)).await?,
    };
    let backup = Box::pin(schedule::current(context, &seen)).await?;
    if !state.users.is_empty() && !seen.missing_rights.is_empty() {
        context
            .ui
            .warning(&missing_permissions_hint(seen.missing_rights.clone()));
    }
    let base = FileDefaults::of(&state.ensemble, seen.applied_record())
        .and_then(|it| it.base(&state.ensemble))
        .map_err(|error| desired::unreadable_defaults(name, error))?;
    let spec = fields::spec(&state, backup.as_ref(), &base);
    let file =
        json!({"apiVersion": API_VERSION, "kind": KIND, "metadata": {"name": name}, "spec": spec});
    context.ui.data(&match args.output {
        FileFormat::Json => serialize::json(&file)?,
        FileFormat::Yaml => serialize::yaml(&file)?,
    })?;
    if let Some(problem) = round_trip_problem(&spec, base, &state.ensemble) {
        context.ui.warning(&problem);
    }
    for setting in settings::all() {
        let field = setting.name.field();
        let value = &file["spec"][&field];
        if setting.redacted(value) != *value {
            context.ui.warning(&format!(
                "spec.{field} has a literal value that may be confidential; check it before you \
                 commit the file"
            ));
        }
    }
    Ok(Exit::Success)
}

/// Returns the intent as it is at the end of any TLS migration.
fn goal(seen: &Observed) -> Result<Ensemble, Error> {
    let name = &seen.name;
    let refuse = |why: &str, hint: Suggestion| {
        let text = format!("cannot export ensemble {name}: {why}");
        Err(Error::new(Kind::Refused, text).hint(hint))
    };
    let Some(mut ensemble) = seen.ensemble().cloned() else {
        return refuse(
            "its intent cannot be read",
            command!("kubectl get configmap {} -o yaml", name.intent()),
        );
    };
    if let Some(adoption) = ensemble.adoption.as_ref().filter(|it| it.is_in_progress()) {
        return refuse(
            "its adoption is unfinished, and may still change its settings",
            adoption.command(name).purpose("finish that first"),
        );
    }
    ensemble.security = ensemble.security.at_goal();
    Ok(ensemble)
}

/// An earlier release or a manual edit may have stored a value that no file can state.
fn round_trip_problem(spec: &Spec, base: Ensemble, current: &Ensemble) -> Option<Text> {
    match desired::declare(spec, base, current) {
        Ok(declared) => {
            let differences = current.changes(&declared.ensemble, Naming::User);
            let fields: Vec<String> = differences.into_iter().map(|it| it.field).collect();
            (!fields.is_empty())
                .then(|| format!("applying this file would change {}", fields.join(", ")))
                .map(Text::from)
        }
        Err(error) => Some(text!(
            "edit the file before you apply it: {}",
            error.message
        )),
    }
}
