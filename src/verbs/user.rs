//! `user`: manages the logins of an ensemble's clients, and the superuser's password.

mod account;
mod create;
mod delete;
mod passwd;

use std::time::Duration;

use clap::Args;
use clap::Subcommand;

use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::plan_output::print_view;
use crate::ensemble::Chroot;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::error::Error;
use crate::error::Exit;
use crate::flags::security::existing_user_name;
use crate::flags::security::user_name;
use crate::flags::value_parsers;
use crate::flags::value_parsers::duration;
use crate::manifest::credential_secrets;
use crate::manifest::credential_secrets::NEXT_PASSWORD;
use crate::manifest::credential_secrets::PREVIOUS_PASSWORD;
use crate::manifest::identity_secret::PASSWORD;
use crate::rights::requirement::BUDGETS;
use crate::rights::requirement::DISKS;
use crate::rights::requirement::NETWORK_POLICIES;
use crate::rights::requirement::Need;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::REMOVE_FROM_ENDPOINTS;
use crate::rights::requirement::STATEFUL_SETS;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::verbs::user::account::Account;
use crate::view::users::UserList;
use crate::view::users::UserView;
use crate::workflow::security::superuser_rotation;

const WHY_ROLL: &str = "the rolling restart with SASL or --superuser";

const NEEDS: &[Need] = &[
    required("pods", "list", "the servers"),
    required("configmaps", "list", "the intent"),
    required(STATEFUL_SETS, "list", "the existing servers"),
    required(DISKS, "list", "the disks"),
    required("services", "list", "the servers' addresses"),
    required(BUDGETS, "list", "whether everything is there"),
    required(PORT_FORWARD, "get", "queries the servers and changes ACLs"),
    required(
        PORT_FORWARD,
        "create",
        "queries the servers and changes ACLs",
    ),
    required("secrets", "get", "the users and the superuser's password"),
    required("secrets", "create", "a new user"),
    required("secrets", "patch", "a new password; the list of users"),
    required("secrets", "delete", "a deleted user"),
    required("configmaps", "get", WHY_ROLL),
    required("configmaps", "create", WHY_ROLL),
    required("configmaps", "patch", WHY_ROLL),
    required("configmaps", "delete", WHY_ROLL),
    required(BUDGETS, "get", WHY_ROLL),
    required(BUDGETS, "patch", WHY_ROLL),
    required(NETWORK_POLICIES, "get", WHY_ROLL),
    required(NETWORK_POLICIES, "patch", WHY_ROLL),
    required("services", "get", WHY_ROLL),
    required("services", "patch", WHY_ROLL),
    required(STATEFUL_SETS, "get", WHY_ROLL),
    required(STATEFUL_SETS, "patch", WHY_ROLL),
    required("controllerrevisions.apps", "get", WHY_ROLL),
    required(DISKS, "get", WHY_ROLL),
    required(DISKS, "patch", WHY_ROLL),
    required("pods/eviction", "create", WHY_ROLL),
    required("pods", "delete", WHY_ROLL),
    optional("events", "list", "why a server does not come up"),
    REMOVE_FROM_ENDPOINTS,
];

pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "user",
    group: Group::Change,
    place: 6,
    examples: &[
        (
            "Create a user, and a znode for that user alone",
            "user create zk solr --path /solr",
        ),
        ("List the users", "user list zk"),
        ("Give a user a new password", "user passwd zk solr"),
        (
            "Discard the old one once no client uses it",
            "user passwd zk solr --drop-old",
        ),
        (
            "Rotate the superuser's password",
            "user passwd zk --superuser",
        ),
        ("Delete a user", "user delete zk solr"),
    ],
    needs: NEEDS,
    formats: STEP_FORMATS,
};

/// Manage the logins of an ensemble's clients, and the superuser's password
///
/// Each user has a random password in the Secret NAME-user-USER, and logs in with the digest scheme.
/// If the ensemble has --sasl, the same users log in with SASL DIGEST-MD5, and each change restarts
/// the servers one at a time. If interrupted, run the same command again to continue.
#[derive(Args, Debug)]
pub(crate) struct UserArgs {
    #[command(subcommand)]
    command: UserCommand,
}

#[derive(Args, Debug)]
struct Target {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    name: EnsembleName,
    /// Maximum time for restarting the servers
    #[arg(long, default_value = "15m", value_name = "DURATION", value_parser = duration)]
    timeout: Duration,
}

#[derive(Subcommand, Debug)]
enum UserCommand {
    /// Create a user with a random password; an existing Secret keeps its password
    Create {
        #[command(flatten)]
        target: Target,
        /// Name of the user
        #[arg(value_name = "USER", value_parser = user_name)]
        login: String,
        /// Znode to create for this user alone; if it is the user's already, update the ACLs of its subtree
        #[arg(long, value_name = "PATH")]
        path: Option<Chroot>,
    },
    /// List the users
    List {
        /// Name of the ensemble
        #[arg(value_parser = value_parsers::ensemble)]
        name: EnsembleName,
        /// Output format: table, json, yaml, name, jsonpath=…, custom-columns=…
        #[arg(
            short = 'o',
            long,
            default_value = "table",
            hide_default_value = true,
            value_name = "FORMAT"
        )]
        output: Format,
    },
    /// Give a user a new password, and add it to the user's ACLs beside the old one
    Passwd {
        #[command(flatten)]
        target: Target,
        /// Name of the user
        #[arg(value_name = "USER", value_parser = existing_user_name, required_unless_present = "superuser")]
        login: Option<String>,
        /// Remove the old password from all ACLs, once no client uses it
        #[arg(long)]
        drop_old: bool,
        /// Rotate the superuser's password, with a rolling restart
        #[arg(long, conflicts_with_all = ["login", "drop_old"])]
        superuser: bool,
    },
    /// Delete a user and revoke its ACL entries; its znodes are kept
    Delete {
        #[command(flatten)]
        target: Target,
        /// Name of the user
        #[arg(value_name = "USER", value_parser = existing_user_name)]
        login: String,
    },
}

pub(crate) async fn run(context: &Context<'_>, args: UserArgs) -> Result<Exit, Error> {
    let find = async |target: Target, user: String| {
        Box::pin(Account::find(context, &target.name, user, target.timeout)).await
    };
    match args.command {
        UserCommand::List { name, output } => list(context, &name, &output).await?,
        UserCommand::Create {
            target,
            login,
            path,
        } => Box::pin(create::run(&find(target, login).await?, path.as_ref())).await?,
        UserCommand::Delete { target, login } => {
            Box::pin(delete::run(&find(target, login).await?)).await?;
        }
        UserCommand::Passwd {
            target,
            login: Some(login),
            drop_old: true,
            ..
        } => Box::pin(passwd::drop_old(&find(target, login).await?)).await?,
        UserCommand::Passwd {
            target,
            login: Some(login),
            ..
        } => Box::pin(passwd::rotate(&find(target, login).await?)).await?,
        UserCommand::Passwd {
            target,
            login: None,
            ..
        } => {
            let seen = require_managed(context, &target.name, "manage the users of").await?;
            Box::pin(superuser_rotation::rotate(context, &seen, target.timeout)).await?;
            context.ui.status(&format!(
                "every server accepts only the new password in Secret {}",
                target.name.identity()
            ));
        }
    }
    Ok(Exit::Success)
}

async fn list(context: &Context<'_>, name: &EnsembleName, output: &Format) -> Result<(), Error> {
    let (_, ensemble) = require_intent(context, name, "list the users of").await?;
    let mut users = context.cluster.users(&ensemble).await?;
    users.remove(PLUGIN_USER);
    if users.is_empty() && output.is_human_readable() {
        context.ui.status(&format!("ensemble/{name} has no users"));
        return Ok(());
    }
    let items = users.into_iter().map(|(user, secret)| {
        let has = |key: &str| {
            secret
                .as_ref()
                .is_some_and(|it| credential_secrets::text(it, key).is_some())
        };
        let sasl = ensemble
            .security
            .sasl_users
            .contains_key(&user)
            .then_some("sasl");
        UserView {
            secret: name.user_secret(&user),
            schemes: ["digest"].into_iter().chain(sasl).collect(),
            password: match (has(PASSWORD), has(NEXT_PASSWORD) || has(PREVIOUS_PASSWORD)) {
                (false, _) => "missing",
                (true, true) => "rotating",
                (true, false) => "set",
            },
            name: user,
        }
    });
    print_view(context, output, &UserList::new(items.collect()))
}
