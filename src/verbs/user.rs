//! `user`: manages the logins of an ensemble's clients, and the superuser's password.
//! It has the subcommands, their flags and the default timeout. `security::workflow::user` and
//! `security::workflow::superuser_rotation` do the work, and `security::view::users` has the table.

use std::time::Duration;

use clap::Args;
use clap::Subcommand;

use crate::cluster::observe::security_state;
use crate::cluster::observe::user_logins::Logins;
use crate::cluster::observe::user_logins::add_users;
use crate::engine::Context;
use crate::engine::ensemble_lookup::require_intent;
use crate::engine::ensemble_lookup::require_managed;
use crate::engine::member_lookup;
use crate::engine::plan_output::print_view;
use crate::ensemble::Chroot;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::announcement::user_goal::UserAction;
use crate::ensemble::announcement::user_goal::UserGoal;
use crate::ensemble::certificate::client_record::SecretRegistry;
use crate::ensemble::duration::duration;
use crate::ensemble::intent::security_settings::PLUGIN_USER;
use crate::ensemble::observed::Fact;
use crate::ensemble::observed::user_logins::PasswordProblem;
use crate::ensemble::observed::user_logins::UserLogin;
use crate::ensemble::observed::user_logins::refusing;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::security::existing_user_name;
use crate::flags::security::user_name;
use crate::flags::value_parsers;
use crate::health::checks::users;
use crate::rights::groups::RECORD_CHANGE;
use crate::rights::groups::needs;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::security::view::users::UserList;
use crate::security::view::users::UserView;
use crate::security::workflow::superuser_rotation;
use crate::security::workflow::user;
use crate::security::workflow::user::account::UserChange;
use crate::ui::Format;
use crate::ui::Ui;
use crate::workflow::permissions::USER_NEEDS;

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
    needs: needs![USER_NEEDS, RECORD_CHANGE],
    formats: STEP_FORMATS,
};

/// Manage the logins of an ensemble's clients, and the superuser's password
///
/// Each user has a random password in the Secret NAME-user-USER, and logs in with the digest scheme.
/// If the ensemble has --sasl, the same users log in with SASL DIGEST-MD5, and each change restarts
/// the servers one at a time. If interrupted, run the same command again to continue.
#[derive(Args, Debug)]
#[command(about = "Manage the logins of an ensemble's clients", long_about)]
pub(crate) struct UserArgs {
    #[command(subcommand)]
    command: UserCommand,
}

#[derive(Args, Debug)]
struct Target {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    name: EnsembleName,
    /// Only show the steps that would be taken, and change nothing
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
    /// With SASL, take over the fields of the ensemble's objects that another manager has set
    #[arg(long)]
    force_conflicts: bool,
    /// Maximum time for restarting the servers, or for waiting for another change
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
        #[arg(long, value_name = "PATH", value_parser = value_parsers::subtree)]
        path: Option<Chroot>,
    },
    /// List the users
    List {
        /// Name of the ensemble [default: the only one in the namespace]
        #[arg(value_parser = value_parsers::ensemble_member_or_sole, default_value = EnsembleName::SOLE, hide_default_value = true)]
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
        #[arg(long, conflicts_with_all = ["login", "drop_old", "force_conflicts"])]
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
    let (target, user, action) = match args.command {
        UserCommand::List { mut name, output } => {
            member_lookup::resolve(context, &mut name).await?;
            Box::pin(list(context, &name, &output)).await?;
            return Ok(Exit::Success);
        }
        UserCommand::Passwd {
            target,
            login: None,
            ..
        } => {
            let seen = require_managed(context, &target.name, "manage the users of").await?;
            Box::pin(superuser_rotation::rotate(
                context,
                &seen,
                target.timeout,
                target.dry_run,
            ))
            .await?;
            return Ok(Exit::Success);
        }
        UserCommand::Passwd {
            target,
            login: Some(login),
            drop_old,
            ..
        } => {
            let action = if drop_old {
                UserAction::DropOldPassword
            } else {
                UserAction::NewPassword
            };
            (target, login, action)
        }
        UserCommand::Create {
            target,
            login,
            path,
        } => {
            if path.as_ref().is_some_and(is_reserved) {
                let error = Error::new(
                    Kind::Usage,
                    "--path cannot be / or a znode of ZooKeeper itself",
                );
                return Err(error.hint(format!("use a path such as /{login}")));
            }
            (target, login, UserAction::Create(path))
        }
        UserCommand::Delete { target, login } => (target, login, UserAction::Delete),
    };
    let change = UserChange {
        name: target.name,
        goal: UserGoal { user, action },
        dry_run: target.dry_run,
        force_conflicts: target.force_conflicts,
        timeout: target.timeout,
    };
    Box::pin(user::run(context, &change)).await?;
    Ok(Exit::Success)
}

fn is_reserved(path: &Chroot) -> bool {
    path.path().is_none() || path.nodes().any(|it| it == "/zookeeper")
}

async fn list(context: &Context<'_>, name: &EnsembleName, output: &Format) -> Result<(), Error> {
    let (mut seen, ensemble) = require_intent(context, name, "list the users of").await?;
    // Unlike the observation, this fails if a Secret cannot be read.
    let names = security_state::users(context.cluster, &ensemble)
        .await?
        .into_keys();
    seen.inspection.registered_secrets = Some(SecretRegistry {
        names: names.map(|it| name.user_secret(&it)).collect(),
        ..SecretRegistry::default()
    });
    add_users(context.cluster, &mut seen, Logins::All).await;
    let all = seen.inspection.users.known_items();
    let items: Vec<UserView> = all
        .filter(|(user, _)| *user != PLUGIN_USER)
        .map(|(user, login)| view(context.ui, &seen, user, login))
        .collect();
    if items.is_empty() && output.is_human_readable() {
        context.ui.status(&format!("ensemble/{name} has no users"));
        return Ok(());
    }
    print_view(context, output, &UserList::new(items.clone()))?;
    for item in &items {
        if let Some((problem, fix)) = item.problem.as_ref().zip(item.fix.as_ref()) {
            context.ui.warning(problem);
            context.ui.hint(fix);
        }
    }
    if let Some(why) = items
        .iter()
        .find_map(|it| users::unknown_reason(&seen, &it.name))
    {
        context
            .ui
            .warning(&format!("whether every user can log in is unknown: {why}"));
    }
    Ok(())
}

fn view(ui: &Ui, seen: &Observed, user: &str, login: &UserLogin) -> UserView {
    let is_listed = seen
        .ensemble()
        .is_some_and(|it| it.security.sasl_users.contains_key(user));
    let has_sasl = is_listed
        && seen.pod_users().all(|(_, it)| it.contains_key(user))
        && refusing(&login.results).is_empty();
    let case = users::problem(seen, user);
    UserView {
        name: user.to_owned(),
        secret: seen.name.user_secret(user),
        schemes: ["digest"]
            .into_iter()
            .chain(has_sasl.then_some("sasl"))
            .collect(),
        password: match &login.secret {
            Fact::Unknown => "unknown",
            Fact::Known(None) => "missing",
            Fact::Known(Some(secret)) => match secret.problem {
                Some(PasswordProblem::Missing) => "missing",
                Some(_) => "unusable",
                None if matches!(login.lockout, Fact::Known(Some(_))) => "changed",
                None if secret.rotation.has_next || secret.rotation.has_previous => "rotating",
                None => "set",
            },
        },
        problem: case.as_ref().map(|it| ui.word(&it.what)),
        fix: case.and_then(|it| Some(ui.word(&it.fix?))),
    }
}
