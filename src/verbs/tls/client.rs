//! `tls client`: issues a client certificate into a directory or a Secret.

use std::io::Write as _;
use std::path::Path;
use std::path::PathBuf;

use clap::Args;

use crate::engine::Context;
use crate::engine::output_path_checks;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::certificate::CHAIN_KEY;
use crate::ensemble::certificate::Certificate;
use crate::ensemble::certificate::date;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::security::user_name;
use crate::flags::value_parsers;
use crate::workflow::security::certificate_checks;
use crate::workflow::security::client_files::ClientFiles;
use crate::workflow::security::client_files::require_authority;
use crate::workflow::security::client_files::write_secret;
use crate::zookeeper::acl_edit::x509_id;

/// Issue a client certificate, for the ACL identity x509:CN=USER
///
/// Writes ca.crt, tls.crt and tls.key, and for Java clients tls-combined.pem, which has the key and
/// the certificate. Run it again to renew them; `tls rotate` also renews the Secret.
#[derive(Args, Debug)]
#[command(group(clap::ArgGroup::new("destination").args(["directory", "secret"]).required(true)))]
pub(super) struct ClientArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble)]
    pub(super) name: EnsembleName,
    /// Name of the client, which becomes the certificate's common name
    #[arg(value_name = "USER", value_parser = user_name)]
    login: String,
    /// Directory to write the files to
    #[arg(short = 'o', long = "output", value_name = "DIR", value_hint = clap::ValueHint::DirPath)]
    directory: Option<PathBuf>,
    /// Store the files in the Secret NAME-tls-USER
    #[arg(long)]
    secret: bool,
    /// Number of days for which the certificate is valid
    #[arg(long, default_value = "365", value_name = "N", value_parser = clap::value_parser!(u32).range(1..=3650))]
    days: u32,
}

pub(super) async fn run(
    context: &Context<'_>,
    ensemble: &Ensemble,
    args: &ClientArgs,
) -> Result<(), Error> {
    let (cluster, user) = (context.cluster, &args.login);
    let secrets = cluster.tls_secrets(&cluster.namespace, ensemble).await?;
    let stored = secrets.certificates(ensemble);
    let authority = require_authority(context, &secrets, ensemble)?;
    if let Some(external) = &ensemble.security.tls_secret {
        match stored.presented().filter(|it| it.load_problem.is_none()).map(|it| it.rejection(cluster.api_time())) {
            None => context.ui.warning(&format!("Secret {external} is missing or unusable, so ca.crt may lack the CA of the certificate that the servers present")),
            Some(Some(why)) => certificate_checks::warn(context, external, &why),
            Some(None) => {}
        }
    }
    let files = &ClientFiles::issue(&authority, user, args.days, stored.client_trust())?;
    let place = if let Some(directory) = &args.directory {
        write_directory(directory, user, files.by_name())?;
        directory.display().to_string()
    } else {
        format!(
            "Secret {}",
            write_secret(context, ensemble, user, files).await?
        )
    };
    for certificate in Certificate::all_from_pem(files.certificate.as_bytes()) {
        context.ui.status(&format!(
            "wrote the certificate of x509:{} to {place}; it expires on {}",
            certificate.subject,
            date(certificate.not_after)
        ));
    }
    Ok(())
}

/// Replaces only an earlier certificate of the same user. Every file is readable by its owner alone.
fn write_directory(directory: &Path, user: &str, files: [(&str, &str); 4]) -> Result<(), Error> {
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
    let write = || -> std::io::Result<()> {
        std::fs::create_dir_all(directory)?;
        let mut complete: Vec<(tempfile::NamedTempFile, &str)> = Vec::new();
        for (name, text) in files {
            let mut file = tempfile::NamedTempFile::new_in(directory)?;
            file.write_all(text.as_bytes())?;
            complete.push((file, name));
        }
        complete.into_iter().try_for_each(|(file, name)| {
            file.persist(directory.join(name))
                .map(drop)
                .map_err(Into::into)
        })
    };
    write().map_err(|why| {
        Error::new(
            Kind::Usage,
            format!("cannot write to {}", directory.display()),
        )
        .caused_by(why)
    })
}
