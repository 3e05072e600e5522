//! Generates ensemble identities, passwords and change ids.

use k8s_openapi::api::core::v1::Secret;

use crate::ensemble::Ensemble;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::identity_secret;
use crate::plan::create::start_resume_or_refuse::Begin;
use crate::plan::create::start_resume_or_refuse::Identity;

/// Returns the identity Secret to create, or `None` if the existing one is reused.
pub(crate) fn identity_to_create(
    ensemble: &Ensemble,
    begin: &Begin,
) -> Result<Option<Secret>, Error> {
    match &begin.identity {
        Identity::Keep => Ok(None),
        Identity::New => new_identity(ensemble, None).map(Some),
        Identity::Restore(uuid) => new_identity(ensemble, Some(uuid)).map(Some),
    }
}

/// Generates a random id for an announcement.
pub(crate) fn change_id() -> Result<String, Error> {
    let mut bytes = [0; 6];
    getrandom::fill(&mut bytes).map_err(random_error)?;
    Ok(format!(
        "{:012x}",
        bytes
            .iter()
            .fold(0_u64, |number, byte| number << 8 | u64::from(*byte))
    ))
}

/// Generates a random ensemble UUID.
pub(crate) fn new_uuid() -> Result<String, Error> {
    let mut id = [0; 16];
    getrandom::fill(&mut id).map_err(random_error)?;
    Ok(identity_secret::uuid(id))
}

pub(crate) fn new_password() -> Result<String, Error> {
    let mut random = [0; 24];
    getrandom::fill(&mut random).map_err(random_error)?;
    Ok(identity_secret::password(random))
}

fn random_error(error: getrandom::Error) -> Error {
    Error::new(
        Kind::Internal,
        format!("cannot get random numbers from the system: {error}"),
    )
}

/// Builds an identity Secret with a new password. The UUID is new unless the disks already carry
/// one, which proves that the ensemble was sealed.
pub(crate) fn new_identity(ensemble: &Ensemble, uuid: Option<&str>) -> Result<Secret, Error> {
    let password = new_password()?;
    let secret = |uuid: &str| identity_secret::secret(ensemble, uuid, &password);
    Ok(match uuid {
        Some(known) => identity_secret::sealed(ensemble, secret(known)),
        None => secret(&new_uuid()?),
    })
}
