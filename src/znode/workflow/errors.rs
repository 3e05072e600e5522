//! Explains why a request for a znode failed, and what to type next.

use clap::ValueEnum as _;

use crate::engine::Context;
use crate::engine::client_session::describe_session_error;
use crate::ensemble::EnsembleName;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::suggestion::Suggestion;
use crate::ensemble::suggestion::command;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::text::Text;
use crate::text::shell::quote;
use crate::text::text;
use crate::ui::terminal::escape;
use crate::znode::flags::SessionFlags;
use crate::zookeeper::acl_text;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;

pub(crate) const CONTINUE_HINT: &str = "run the same command again to continue";

const INVALID_ACL_HINT: &str =
    "the servers must have each scheme and accept its id, and the auth scheme needs --login";

const SUPERUSER_REFUSED: &str =
    "the server does not accept the superuser's password, which it reads only when it starts";

/// The plugin has no passwords for a third-party ensemble.
pub(crate) const THIRD_PARTY_LOGIN: &str = "--login USER --password-file FILE";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Read,
    Create,
    Write,
    Delete,
    SetAcl,
    Watch,
}

impl Action {
    fn verb(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Create => "create",
            Self::Write => "write",
            Self::Delete => "delete",
            Self::SetAcl => "set the ACL of",
            Self::Watch => "watch",
        }
    }

    pub(crate) fn permission(self) -> i32 {
        match self {
            Self::Read | Self::Watch => Acl::READ,
            Self::Create => Acl::CREATE,
            Self::Write => Acl::WRITE,
            Self::Delete => Acl::DELETE,
            Self::SetAcl => Acl::ADMIN,
        }
    }

    /// Returns the znode whose ACL decides.
    pub(crate) fn guarded_by(self, path: &ZnodePath) -> ZnodePath {
        match self {
            Self::Create | Self::Delete => path.parent().unwrap_or_default(),
            _ => path.clone(),
        }
    }
}

/// Builds a `znode` command for a hint, with the login of the current one.
pub(crate) fn command(
    name: &EnsembleName,
    flags: &SessionFlags,
    verb: &str,
    path: &ZnodePath,
) -> Text {
    let scheme = flags.auth_scheme.and_then(|it| it.to_possible_value());
    let command = Suggestion::znode(verb)
        .args([name.as_str(), path.as_str()])
        .arg_if(flags.superuser, "--superuser")
        .flag("--login", &flags.login)
        .flag(
            "--password-file",
            flags.password_file.iter().map(|it| it.display()),
        )
        .flag(
            "--auth-scheme",
            scheme.iter().map(clap::builder::PossibleValue::get_name),
        );
    command.into()
}

pub(crate) async fn request_error(
    context: &Context<'_>,
    name: &EnsembleName,
    flags: &SessionFlags,
    action: Action,
    path: &ZnodePath,
    why: SessionError,
) -> Error {
    let parent = path.parent().unwrap_or_default();
    let command = |verb: &str, path: &ZnodePath| command(name, flags, verb, path);
    let failure = format!("cannot {} znode {:?}", action.verb(), path.as_str());
    let SessionError::Server(code) = why else {
        let error = Error::new(Kind::Cluster, failure).caused_by(describe_session_error(why));
        return match action {
            Action::Read | Action::Watch => error.hint(
                command!("kubectl zk status {}", name)
                    .purpose("the request was not repeated; check the servers first"),
            ),
            _ => error.hint(text!(
                "the change may have been applied; to check: {}",
                command("ls -o wide", &parent)
            )),
        };
    };
    let hint = match (code, action) {
        (Code::NoNode, Action::Create) => {
            return Error::new(
                Kind::NotFound,
                format!("{failure}: its parent does not exist"),
            )
            .hint("add --parents");
        }
        (Code::NoNode, _) => {
            return Error::new(
                Kind::NotFound,
                format!("znode {:?} not found in ensemble {name}", path.as_str()),
            )
            .hint(command("ls", &parent))
            .hint(
                command!("kubectl zk znode history {} {}", name, path)
                    .purpose("to see whether it was deleted, and undo that"),
            );
        }
        (Code::NodeExists, _) => Some(text!("to change its data: {}", command("edit", path))),
        (Code::BadVersion, _) => Some(text!("to see its version: {}", command("stat", path))),
        (Code::NotEmpty, _) => Some("add -r to delete its descendants too".into()),
        (Code::QuotaExceeded, _) => Some(command("quota get", path)),
        (Code::InvalidAcl, _) => Some(INVALID_ACL_HINT.into()),
        (Code::Unimplemented, Action::Watch) => {
            let why = "the server has no persistent watches, which need ZooKeeper 3.6";
            return Error::new(Kind::Cluster, format!("{failure}: {why}"));
        }
        (Code::Unimplemented, Action::Create) => {
            let text = format!("{failure}: the servers do not support this kind of znode");
            let update = context
                .look_up_advice(name, &CONFIG.set_entry("extendedTypesEnabled", true))
                .await;
            let hint = text!("to enable TTLs, with a rolling restart: {}", update);
            return Error::new(Kind::Cluster, text).hint(hint);
        }
        _ => None,
    };
    let error = Error::new(
        Kind::Cluster,
        format!("{failure}: {} ({code:?})", code.meaning()),
    );
    hint.into_iter().fold(error, Error::hint)
}

/// Adds the deciding ACL, the session's identities and the flag to add to a `NoAuth` error.
pub(crate) fn with_access_hints(
    error: Error,
    flags: &SessionFlags,
    guard: &ZnodePath,
    acl: Option<&[Acl]>,
    identities: Option<&[(String, String)]>,
    is_third_party: bool,
    has_own_jaas: bool,
) -> Error {
    let has_login = identities.is_some_and(|all| all.iter().any(|(scheme, _)| scheme != "ip"));
    let who = match &flags.login {
        Some(user) => format!("is user {user}"),
        None if flags.superuser => "is user super".to_owned(),
        None if has_login => "has only the plugin's own login".to_owned(),
        None => "is anonymous".to_owned(),
    };
    let identities = identities.map_or("identities unknown".to_owned(), |all| {
        all.iter()
            .map(|(scheme, user)| format!("{scheme}:{user}"))
            .collect::<Vec<String>>()
            .join(", ")
    });
    let users: Vec<&str> = acl
        .unwrap_or_default()
        .iter()
        .filter_map(|it| match it.scheme.as_str() {
            // The plugin has no password of a user in that file, and no Kerberos.
            "sasl" if has_own_jaas => None,
            "digest" | "sasl" => it.id.split(':').next(),
            "x509" => it.id.strip_prefix("CN=").filter(|it| !it.contains(',')),
            _ => None,
        })
        .collect();
    let advice = match users
        .iter()
        .find(|it| Some(**it) != flags.login.as_deref() && **it != "super")
    {
        _ if flags.superuser => SUPERUSER_REFUSED.to_owned(),
        _ if is_third_party => third_party_advice(flags, acl),
        Some(user) => format!("use --login {}, or --superuser", quote(&escape::name(user))),
        None if acl.is_none() && flags.login.is_none() => {
            "use --login USER, or --superuser".to_owned()
        }
        None if flags.password_file.is_some() => {
            "check the password and --auth-scheme, or use --superuser".to_owned()
        }
        None => "use --superuser".to_owned(),
    };
    let acl = acl.map_or(
        "unknown, because this session may not read it".to_owned(),
        acl_text::format,
    );
    error
        .hint(format!("the ACL of {:?} is {acl}", guard.as_str()))
        .hint(format!("this session {who} ({identities})"))
        .hint(advice)
}

fn third_party_advice(flags: &SessionFlags, acl: Option<&[Acl]>) -> String {
    let login = acl.unwrap_or_default().iter().find_map(|it| {
        let user = it.id.split(':').next()?;
        let has_password = ["digest", "sasl"].contains(&it.scheme.as_str());
        (has_password && Some(user) != flags.login.as_deref()).then_some((user, &it.scheme))
    });
    match (login, &flags.login, acl) {
        (Some((user, scheme)), ..) => {
            let user = quote(&escape::name(user));
            format!("use --login {user} --password-file FILE --auth-scheme {scheme}")
        }
        (None, Some(_), _) => "check the user, the password and --auth-scheme".to_owned(),
        (None, None, None) => {
            format!("use {THIRD_PARTY_LOGIN}, with --auth-scheme sasl for a SASL user")
        }
        (None, None, Some(_)) => {
            format!("if the servers have a superuser, name it with {THIRD_PARTY_LOGIN}")
        }
    }
}
