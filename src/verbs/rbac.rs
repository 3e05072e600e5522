//! `rbac`: prints the Role that verbs need and its binding, for an administrator to apply. Does not
//! contact the cluster. It parses the subject of `--for`, and names the verbs that the Role for all
//! verbs leaves out. `rights` builds the objects.

use clap::Args;
use serde::Serialize;
use serde_json::Value;

use crate::cluster::Fault;
use crate::cluster::fault::config_error::BadConfig;
use crate::engine::manifest_output;
use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels::is_object_name;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::value_parsers;
use crate::rights;
use crate::rights::Grant;
use crate::rights::Holder;
use crate::rights::RbacObjects;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::STEP_FORMATS;
use crate::rights::verb_spec::VerbSpec;
use crate::ui::Format;
use crate::ui::Ui;
use crate::ui::nearest;

/// Examples of `rbac`, which needs no permissions.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "rbac",
    group: Group::Other,
    place: 0,
    examples: &[
        (
            "Grant a user the permissions for most verbs",
            "rbac --for user jane | kubectl apply -f -",
        ),
        (
            "Print the Role and binding that let a group run status and exec",
            "rbac status exec --for group oncall",
        ),
    ],
    needs: &[],
    formats: STEP_FORMATS,
};

/// What the Role for all verbs does not allow.
const LEFT_OUT: &str = "adopt, apply, diff -f, znode history, backup --before, backup --schedule and restore --discard";

/// The kinds of subjects of `--for`.
const KINDS: [&str; 3] = ["user", "group", "serviceaccount"];

/// Print the Role that verbs need, and its binding, to pipe into `kubectl apply -f -`
///
/// Without VERB, covers everything except adopt, apply, diff -f, znode history, backup --before,
/// backup --schedule and restore --discard.
#[derive(Args, Debug)]
#[command(about = "Print the Role that verbs need", long_about)]
pub(crate) struct RbacArgs {
    /// Verbs to grant permissions for [default: most; the output names the others]
    #[arg(value_name = "VERB")]
    verbs: Vec<String>,
    /// Subject of the binding: `user NAME`, `group NAME`, `serviceaccount NAME` or `serviceaccount
    /// NAMESPACE:NAME`, or the same as KIND/NAME; without it, no binding is printed
    #[arg(long = "for", num_args = 1..=2, value_names = ["KIND", "NAME"])]
    holder: Vec<String>,
    /// Where RBAC allows, restrict the Role to the servers, disks and identity of this ensemble,
    /// which must have been made by `create`
    #[arg(long, value_name = "NAME", value_parser = value_parsers::ensemble, conflicts_with = "all_namespaces")]
    ensemble: Option<EnsembleName>,
    /// Name of the Role [default: kubectl-zk followed by the verbs]
    #[arg(long, value_name = "ROLE")]
    name: Option<String>,
    /// Grant the permissions in all namespaces, as `status -A` requires
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Output format: json, name, jsonpath=…, custom-columns=… [default: yaml]
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

/// Prints the Role and its binding. `namespace` resolves the target namespace.
///
/// # Errors
/// The verbs need no permissions, the subject, name or format is invalid, or the kubeconfig cannot
/// be read.
pub(crate) fn run(
    ui: &Ui,
    args: RbacArgs,
    all: &[&'static VerbSpec],
    namespace: impl FnOnce() -> Result<String, BadConfig>,
) -> Result<Exit, Error> {
    manifest_output::check(&args.output)?;
    let mut verbs = args.verbs;
    let holder = parse_subject(&args.holder, &mut verbs)?;
    let verbs = resolve_verbs(&verbs, all)?;
    let name = args.name.map(role_name).transpose()?;
    let namespace = namespace().map_err(Fault::from)?;
    let holder = holder.map(|(kind, name)| subject(kind, name, &namespace));
    let adopts = verbs.iter().any(|it| it.changes_other_tools_objects());
    if adopts && args.ensemble.is_some() {
        return Err(Error::new(
            Kind::Usage,
            "the Role of adopt cannot be restricted to one ensemble, because it changes the \
             objects of two",
        )
        .hint("leave out --ensemble"));
    }
    let everything = resolve_verbs(&[], all)?;
    let grant = Grant {
        all: !verbs.iter().any(|it| it.is_granted_only_by_name())
            && everything.iter().all(|verb| verbs.contains(verb)),
        verbs,
        holder: holder.transpose()?,
        namespace: (!args.all_namespaces).then_some(namespace),
        ensemble: args.ensemble,
        name,
    };
    let mut documents = documents(&grant)?;
    if let Some(role) = documents.first_mut().filter(|_| grant.all) {
        role["metadata"]["annotations"]["kubernetes.io/description"] =
            format!("Leaves out {LEFT_OUT}.").into();
    }
    ui.data(&manifest_output::render_documents(
        &documents,
        &args.output,
        ui.headers(),
    )?)?;
    if !grant.all
        && grant.ensemble.is_some()
        && grant.verbs.iter().any(|it| {
            it.name == "user" || it.name.starts_with("apply") || it.name.starts_with("tls")
        })
    {
        ui.warning(
            "RBAC cannot match names by prefix: add the Secrets of users, of `tls client` and of \
             --tls-secret to the Role's resourceNames",
        );
    }
    if grant.all {
        ui.hint(&format!("this Role leaves out {LEFT_OUT}"));
    }
    if grant.holder.is_none() {
        ui.hint(
            "this grants nothing yet: --for user|group|serviceaccount NAME also prints the binding",
        );
    }
    Ok(Exit::Success)
}

/// Parses `--for` into kind and name. A word after `KIND/NAME` is a verb, and is appended to
/// `verbs`.
fn parse_subject<'a>(
    words: &'a [String],
    verbs: &mut Vec<String>,
) -> Result<Option<(&'a str, &'a str)>, Error> {
    match words {
        [] => Ok(None),
        [kind, name] if KINDS.contains(&kind.as_str()) => Ok(Some((kind, name))),
        [word, rest @ ..] => {
            verbs.extend_from_slice(rest);
            word.split_once('/')
                .map(Some)
                .ok_or_else(|| invalid_subject(word))
        }
    }
}

fn invalid_subject(word: &str) -> Error {
    let text = if KINDS.contains(&word) {
        format!("--for {word}: a name is missing")
    } else {
        format!("--for {word}: unknown kind of subject")
    };
    Error::new(Kind::Usage, text)
        .hint("--for user NAME, --for group NAME, or --for serviceaccount [NAMESPACE:]NAME")
}

fn subject(kind: &str, name: &str, namespace: &str) -> Result<Holder, Error> {
    if name.is_empty() {
        return Err(invalid_subject(kind));
    }
    match kind {
        "user" => Ok(Holder::User(name.to_owned())),
        "group" => Ok(Holder::Group(name.to_owned())),
        "serviceaccount" => account(name, namespace),
        _ => Err(invalid_subject(kind)),
    }
}

/// `NAME` or `NAMESPACE:NAME`.
fn account(text: &str, here: &str) -> Result<Holder, Error> {
    let (namespace, name) = text.split_once(':').unwrap_or((here, text));
    if !is_object_name(namespace) || !is_object_name(name) {
        let text = format!("{text:?} is not a ServiceAccount: use NAME or NAMESPACE:NAME");
        return Err(Error::new(Kind::Usage, text));
    }
    Ok(Holder::ServiceAccount {
        namespace: namespace.to_owned(),
        name: name.to_owned(),
    })
}

/// Validates a Role name, which can be any path segment (apimachinery's `ValidatePathSegmentName`).
fn role_name(name: String) -> Result<String, Error> {
    let bad = ["", ".", ".."].contains(&name.as_str()) || name.contains(['/', '%']);
    if bad {
        Err(Error::new(
            Kind::Usage,
            format!("--name {name:?} cannot name a Role: / and % are not allowed"),
        ))
    } else {
        Ok(name)
    }
}

/// Resolves verb names, keeping the verbs that need permissions.
fn resolve_verbs(
    names: &[String],
    all: &[&'static VerbSpec],
) -> Result<Vec<&'static VerbSpec>, Error> {
    let known = || {
        all.iter()
            .filter(|verb| !verb.is_subcommand())
            .map(|verb| verb.name)
    };
    let verbs = rights::verbs(names, all).map_err(|unknown| {
        let error = Error::new(Kind::Usage, format!("unknown verb {unknown:?}"));
        match nearest(unknown, known()) {
            Some(near) => error.hint(format!("did you mean {near}?")),
            None => error.hint(format!(
                "the verbs are: {}",
                known().collect::<Vec<_>>().join(", ")
            )),
        }
    })?;
    if verbs.is_empty() {
        Err(Error::new(
            Kind::Usage,
            format!(
                "there is nothing to grant: {} needs no rights",
                names.join(", ")
            ),
        ))
    } else {
        Ok(verbs)
    }
}

fn documents(grant: &Grant) -> Result<Vec<Value>, Error> {
    let values = match grant.rbac_objects() {
        RbacObjects::Here(role, binding) => role_and_binding(&role, binding.as_ref()),
        RbacObjects::Everywhere(role, binding) => role_and_binding(&role, binding.as_ref()),
    };
    values.map_err(|error| Error::new(Kind::Internal, "cannot write the Role").caused_by(error))
}

fn role_and_binding(
    role: &impl Serialize,
    binding: Option<&impl Serialize>,
) -> Result<Vec<Value>, serde_json::Error> {
    let binding = binding.map(serde_json::to_value).transpose()?;
    Ok([serde_json::to_value(role)?]
        .into_iter()
        .chain(binding)
        .collect())
}
