//! The names of an encrypted backup's Secrets, in its age header. A later backup has no private key,
//! but must notice a Secret that was lost together with the cluster's record of it.
//!
//! The names are encrypted with a key that derives from the ensemble's UID, so that the file alone
//! reveals no user name.
//! The header also has a hash of the ensemble's namespace and name. The names have a size limit.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use ring::aead::Aad;
use ring::aead::CHACHA20_POLY1305;
use ring::aead::LessSafeKey;
use ring::aead::NONCE_LEN;
use ring::aead::Nonce;
use ring::aead::UnboundKey;
use ring::digest::SHA256;
use ring::digest::digest;

use crate::archive::manifest::Manifest;

/// The tag of the stanza, whose one argument is the nonce and the encrypted names in Base64.
pub(super) const TAG: &str = "kubectl-zk-secrets";

/// The tag of the stanza with a hash of the namespace and the name. Unlike the UID, they outlast the loss
/// of the namespace.
pub(super) const ORIGIN_TAG: &str = "kubectl-zk-origin";

/// The size limit of the names, which keeps the header within what every release reads.
const MAX_BYTES: usize = 96 << 10;

/// Returns the stanza's argument, or `None` if the backup can have no index.
pub(super) fn seal(manifest: &Manifest, mut names: Vec<String>) -> Option<String> {
    names.retain(|it| !manifest.missing_secrets.contains(it));
    let (mut nonce, mut text) = ([0; NONCE_LEN], names.join(",").into_bytes());
    getrandom::fill(&mut nonce).ok()?;
    key(manifest)?
        .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::empty(), &mut text)
        .ok()?;
    (text.len() <= MAX_BYTES).then(|| BASE64_STANDARD.encode([&nonce[..], &text].concat()))
}

/// Returns the names in the start of a file, if it has an index and is of the ensemble of `made`.
pub(crate) fn open(made: &Manifest, prefix: &[u8]) -> Option<Vec<String>> {
    let mut sealed = BASE64_STANDARD.decode(argument(prefix, TAG)?).ok()?;
    let (nonce, text) = sealed.split_first_chunk_mut()?;
    let text = key(made)?
        .open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), text)
        .ok()?;
    let names = str::from_utf8(text).ok()?.split_terminator(',');
    Some(names.map(str::to_owned).collect())
}

/// Returns the argument of the stanza [`ORIGIN_TAG`].
pub(super) fn origin(namespace: &str, name: &str) -> String {
    BASE64_STANDARD.encode(digest(&SHA256, format!("{namespace}/{name}").as_bytes()))
}

/// Whether an encrypted file is of an ensemble of this namespace and name, if its header says so.
pub(crate) fn is_of(prefix: &[u8], namespace: &str, name: &str) -> Option<bool> {
    Some(argument(prefix, ORIGIN_TAG)? == origin(namespace, name).as_bytes())
}

fn argument<'a>(prefix: &'a [u8], tag: &str) -> Option<&'a [u8]> {
    let (start, mut lines) = (format!("-> {tag} "), prefix.split(|it| *it == b'\n'));
    lines.find_map(|it| it.strip_prefix(start.as_bytes()))
}

fn key(manifest: &Manifest) -> Option<LessSafeKey> {
    let text = format!("{TAG}/{}", manifest.uid.as_ref()?);
    let key = UnboundKey::new(
        &CHACHA20_POLY1305,
        digest(&SHA256, text.as_bytes()).as_ref(),
    );
    key.ok().map(LessSafeKey::new)
}
