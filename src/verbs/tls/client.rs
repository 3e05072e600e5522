//! `tls client`: issues a client certificate into a directory or a Secret.
//! It has the flags, and chooses the lifetime. `security::workflow::client_files` builds the files.

use std::io::Write as _;
use std::path::Path;
use std::path::PathBuf;

use clap::Args;

use crate::cluster::observe::security_state::tls_secrets;
use crate::engine::Context;
use crate::engine::output_path_checks;
use crate::engine::private_file;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::TRUST_KEY;
use crate::ensemble::certificate::client_record::ClientRecord;
use crate::ensemble::certificate::client_secret::issued_days;
use crate::ensemble::certificate::date;
use crate::ensemble::settings::values;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::security::user_name;
use crate::flags::value_parsers;
use crate::manifest::client_secret;
use crate::security::workflow::client_files::ClientFiles;
use crate::security::workflow::client_files::existing_secret;
use crate::security::workflow::client_files::require_authority;
use crate::security::workflow::client_files::write_secret;
use crate::ui::format::serialize;
use crate::workflow::credentials::certificate_checks;
use crate::zookeeper::acl_edit::x509_id;

/// Issue a client certificate, for the ACL identity x509:CN=USER
///
/// Writes ca.crt, tls.crt and tls.key, and for Java clients tls-combined.pem, which has the key and
/// the certificate. Run it again to renew them; `tls rotate` also renews the Secrets in the
/// ensemble's namespace.
#[derive(Args, Debug)]
#[command(group(clap::ArgGroup::new("destination").args(["directory", "secret", "secret_name", "secret_namespace", "print_secret"]).required(true).multiple(true)))]
pub(super) struct ClientArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble_or_member)]
    pub(super) name: EnsembleName,
    /// Name of the client, which becomes the certificate's common name
    #[arg(value_name = "USER", value_parser = user_name)]
    login: String,
    /// Directory to write the files to
    #[arg(short = 'o', long = "output", value_name = "DIR", value_hint = clap::ValueHint::DirPath)]
    #[arg(conflicts_with_all = ["secret", "secret_name", "secret_namespace", "print_secret"])]
    directory: Option<PathBuf>,
    /// Store the files in the Secret NAME-tls-USER
    #[arg(long)]
    secret: bool,
    /// Name of the Secret, instead of NAME-tls-USER
    #[arg(long, value_name = "SECRET", value_parser = values::object_name)]
    secret_name: Option<String>,
    /// Namespace of the Secret. Outside the ensemble's, no other command renews or deletes it
    #[arg(long, value_name = "NAMESPACE", value_parser = value_parsers::secret_namespace)]
    secret_namespace: Option<String>,
    /// Print the Secret as YAML, with its private key, instead of storing it
    #[arg(long, conflicts_with = "secret")]
    print_secret: bool,
    /// Number of days for which the certificate is valid [default: as for the one that it replaces, or 365]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=3650))]
    days: Option<u32>,
    /// Only check the destination, and neither write nor print a key
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
}

pub(super) async fn run(
    context: &Context<'_>,
    ensemble: &Ensemble,
    args: &ClientArgs,
) -> Result<(), Error> {
    let (cluster, user) = (context.cluster, &args.login);
    let secrets = tls_secrets(cluster, &cluster.namespace, ensemble).await?;
    let stored = secrets.certificates(ensemble);
    let authority = require_authority(context, &secrets, ensemble)?;
    if let Some(external) = &ensemble.security.tls_secret {
        match stored
            .presented()
            .filter(|it| it.load_problem.is_none())
            .map(|it| it.rejection(cluster.api_time()))
        {
            None => context.ui.warning(&format!(
                "Secret {external} is missing or unusable, so ca.crt may lack the CA of the \
                 certificate that the servers present"
            )),
            Some(Some(why)) => certificate_checks::warn(context, external, &why),
            Some(None) => {}
        }
    }
    let is_real = args.dry_run == DryRun::None;
    let record = ClientRecord {
        user: user.clone(),
        // A manifest names the namespace whenever the user did.
        namespace: args
            .secret_namespace
            .clone()
            .filter(|it| args.print_secret || *it != cluster.namespace),
        name: args
            .secret_name
            .clone()
            .unwrap_or_else(|| ensemble.name.client_certificate_secret(user)),
    };
    require_unreserved(ensemble, &cluster.namespace, &record)?;
    let days = match args.days {
        Some(days) => days,
        None => earlier_days(context, ensemble, args, &record).await?,
    };
    let files = &ClientFiles::issue(&authority, user, days, stored.client_trust())?;
    let place = if let Some(directory) = &args.directory {
        check_directory(directory, user, files.by_name())?;
        if is_real {
            write_directory(directory, files.by_name()).map_err(|it| write_error(directory, it))?;
        } else {
            try_directory(directory).map_err(|it| write_error(directory, it))?;
        }
        directory.display().to_string()
    } else if args.print_secret {
        if is_real {
            let secret = client_secret::exported(ensemble, &cluster.namespace, &record);
            context
                .ui
                .data(&serialize::yaml(&files.stored_in(&secret))?)?;
        }
        "standard output".to_owned()
    } else {
        write_secret(context, ensemble, &record, files, args.dry_run).await?;
        format!("Secret {record}")
    };
    if is_real {
        let step = format!("issue a certificate for {user} to {place}");
        context.record_step(&ensemble.name, step);
    }
    for certificate in Certificate::all_from_pem(files.certificate.as_bytes()) {
        context.ui.status(&format!(
            "{} the certificate of x509:{} to {place}; it expires on {}{}",
            if is_real { "wrote" } else { "would write" },
            certificate.subject,
            date(certificate.not_after),
            args.dry_run.suffix()
        ));
    }
    if is_real && (args.print_secret || record.namespace.is_some()) {
        context
            .ui
            .hint("no other command renews this Secret: run the same command again before then");
    }
    Ok(())
}

/// Returns the lifetime of the certificate in the directory or the Secret, or the default.
async fn earlier_days(
    context: &Context<'_>,
    ensemble: &Ensemble,
    args: &ClientArgs,
    record: &ClientRecord,
) -> Result<u32, Error> {
    let [chain, trusted] = match &args.directory {
        Some(directory) => {
            [CHAIN_KEY, TRUST_KEY].map(|it| std::fs::read(directory.join(it)).unwrap_or_default())
        }
        None if args.print_secret => Default::default(),
        None => {
            let secret = existing_secret(context, ensemble, record).await?;
            let mut data = secret.and_then(|it| it.data).unwrap_or_default();
            [CHAIN_KEY, TRUST_KEY].map(|it| data.remove(it).unwrap_or_default().0)
        }
    };
    let [chain, trusted] = [chain, trusted].map(|it| Certificate::all_from_pem(&it));
    Ok(issued_days(chain.first(), &trusted))
}

fn require_unreserved(ensemble: &Ensemble, home: &str, record: &ClientRecord) -> Result<(), Error> {
    let (name, secret) = (&ensemble.name, &record.name);
    if record.namespace.as_ref().is_none_or(|it| it == home)
        && *secret != name.client_certificate_secret(&record.user)
        && client_secret::is_reserved(ensemble, secret)
    {
        let text = format!("ensemble {name} reserves the name {secret} for another Secret");
        return Err(Error::new(Kind::Usage, text).hint(format!(
            "choose another, such as --secret-name {}-certs",
            record.user
        )));
    }
    Ok(())
}

/// Only an earlier certificate of the same user may be replaced.
fn check_directory(directory: &Path, user: &str, files: [(&str, &str); 4]) -> Result<(), Error> {
    if let Some(format @ ("json" | "yaml" | "wide")) = directory.to_str() {
        let text = format!("-o names a directory here, and {format} is a format");
        return Err(Error::new(Kind::Usage, text)
            .hint("to print the Secret with its private key, use --print-secret instead")
            .hint(format!("for a directory of that name: -o ./{format}")));
    }
    output_path_checks::check_local(directory)?;
    let earlier =
        Certificate::all_from_pem(&std::fs::read(directory.join(CHAIN_KEY)).unwrap_or_default());
    let is_renewal = earlier
        .first()
        .is_some_and(|it| it.subject == x509_id(user) && it.issuer.contains(" client CA "));
    if let Some(path) = files
        .iter()
        .map(|(name, _)| directory.join(name))
        .find(|it| it.exists() && !is_renewal)
    {
        let text = format!(
            "{} exists, and is not from an earlier certificate of {user}",
            path.display()
        );
        return Err(Error::new(Kind::Refused, text).hint("choose another directory"));
    }
    Ok(())
}

/// Tests with a nameless file whether the directory can be created and written to.
fn try_directory(directory: &Path) -> std::io::Result<()> {
    let existing = directory.ancestors().find(|it| it.exists());
    tempfile::tempfile_in(existing.unwrap_or(Path::new("."))).map(drop)
}

/// Every file is readable by its owner alone.
fn write_directory(directory: &Path, files: [(&str, &str); 4]) -> std::io::Result<()> {
    std::fs::create_dir_all(directory)?;
    let mut complete: Vec<(tempfile::NamedTempFile, &str)> = Vec::new();
    for (name, text) in files {
        let mut file = private_file::new_in(directory)?;
        file.write_all(text.as_bytes())?;
        complete.push((file, name));
    }
    complete.into_iter().try_for_each(|(file, name)| {
        file.persist(directory.join(name))
            .map(drop)
            .map_err(Into::into)
    })
}

fn write_error(directory: &Path, why: std::io::Error) -> Error {
    Error::new(
        Kind::Usage,
        format!("cannot write to {}", directory.display()),
    )
    .caused_by(why)
}
