//! Encrypts and decrypts backups in the age format, and parses the keys of `--encrypt-to` and
//! `--decrypt-with`. No message repeats a key, because even the value of `--encrypt-to` may be a
//! private key by mistake.

use std::collections::HashSet;
use std::io;
use std::io::Cursor;
use std::io::Read;
use std::io::Write;
use std::path::Path;
use std::path::PathBuf;
use std::sync::Arc;

use age::DecryptError;
use age::Decryptor;
use age::EncryptError;
use age::Encryptor;
use age::armor::ArmoredReader;
use age::pq;
use age::stream::StreamWriter;
use age::x25519;
use age_core::format::FileKey;
use age_core::format::Stanza;

use crate::archive::compression::Decoded;
use crate::archive::format_detection;
use crate::archive::format_detection::Format;
use crate::archive::read_error::ReadError;
use crate::ensemble::text_input;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;

const PRIVATE_KEY_PREFIX: &str = "AGE-SECRET-KEY-";

/// The number of bytes in which the header must end. The library parses it again after each line.
const MAX_HEADER: u64 = 256 << 10;

type Recipient = Arc<dyn age::Recipient + Send + Sync>;
type Identity = Arc<dyn age::Identity + Send + Sync>;

/// The public keys to which a backup is encrypted. There is at least one.
#[derive(Clone)]
pub(crate) struct Recipients(Vec<Recipient>);

/// The private keys with which a backup may be decrypted.
#[derive(Clone, Default)]
pub(crate) struct Keys(Vec<Identity>);

impl Recipients {
    /// Parses the values of `--encrypt-to`. Returns `None` if there are none.
    pub(crate) fn parse(values: &[String]) -> Result<Option<Self>, Error> {
        if values.is_empty() {
            return Ok(None);
        }
        let parsed = values.iter().map(|it| parse_recipient(it.trim()));
        let recipients = Self(parsed.collect::<Result<_, _>>()?);
        if recipients.encrypt(io::sink()).is_err() {
            let text = "--encrypt-to cannot mix post-quantum keys with other keys";
            return Err(Error::new(Kind::Usage, text).hint("use keys of one kind"));
        }
        Ok(Some(recipients))
    }

    /// Adds a line to the header. Readers of the age format skip a stanza whose tag they do not know.
    pub(super) fn add_stanza(&mut self, tag: &'static str, argument: String) {
        if let Some(recipient) = self.0.pop() {
            self.0.push(Arc::new(WithStanza {
                recipient,
                tag,
                argument,
            }));
        }
    }

    /// Wraps `output`. The file is complete only after `finish`.
    pub(super) fn encrypt<W: Write>(&self, output: W) -> io::Result<StreamWriter<W>> {
        let recipients = self.0.iter().map(|it| &**it as &dyn age::Recipient);
        Encryptor::with_recipients(recipients)
            .map_err(io::Error::other)?
            .wrap_output(output)
    }
}

/// A recipient that writes one more stanza after its own.
struct WithStanza {
    recipient: Recipient,
    tag: &'static str,
    argument: String,
}

impl age::Recipient for WithStanza {
    fn wrap_file_key(&self, key: &FileKey) -> Result<(Vec<Stanza>, HashSet<String>), EncryptError> {
        let (mut stanzas, labels) = self.recipient.wrap_file_key(key)?;
        stanzas.push(Stanza {
            tag: self.tag.to_owned(),
            args: vec![self.argument.clone()],
            body: Vec::new(),
        });
        Ok((stanzas, labels))
    }
}

#[expect(deprecated, reason = "age-keygen creates X25519 keys by default")]
fn parse_recipient(text: &str) -> Result<Recipient, Error> {
    if let Ok(key) = text.parse::<x25519::Recipient>() {
        return Ok(Arc::new(key));
    }
    if let Ok(key) = text.parse::<pq::Recipient>() {
        return Ok(Arc::new(key));
    }
    let given = if has_private_key(text) {
        "a private key"
    } else if text.starts_with("ssh-") {
        "an SSH key"
    } else if Path::new(text).is_file() {
        "the name of a file"
    } else if text.starts_with("age1") {
        "one that is mistyped, incomplete or for an age plugin"
    } else {
        "something else"
    };
    let text = format!("--encrypt-to needs one public age key (age1…), but was given {given}");
    Err(Error::new(Kind::Usage, text)
        .hint("to print the public key of a key file: age-keygen -y key.txt")
        .hint("to create a key file: age-keygen -o key.txt"))
}

fn has_private_key(text: &str) -> bool {
    text.to_ascii_uppercase().contains(PRIVATE_KEY_PREFIX) || text.contains("PRIVATE KEY-----")
}

impl Keys {
    /// Reads the files of `--decrypt-with`.
    pub(crate) fn read(files: &[PathBuf]) -> Result<Self, Error> {
        let mut keys = Vec::new();
        for path in files {
            keys.extend(read_key_file(path)?);
        }
        Ok(Self(keys))
    }

    /// Decrypts `input` while it is read, or passes it on if it is not encrypted.
    pub(super) fn decrypt<'a>(
        &self,
        mut input: impl Read + 'a,
    ) -> Result<Box<dyn Read + 'a>, ReadError> {
        let mut head = format_detection::head(&mut input)?;
        if Format::of(&head) != Format::Age {
            return Ok(Box::new(Cursor::new(head).chain(input)));
        }
        head = head.trim_ascii_start().to_vec();
        input.by_ref().take(MAX_HEADER).read_to_end(&mut head)?;
        let header = Decryptor::new_buffered(ArmoredReader::new(&*head));
        if header.map_err(read_error)?.is_scrypt() {
            return Err(ReadError::Format(Format::Foreign(
                "encrypted with an age passphrase",
            )));
        }
        if self.0.is_empty() {
            return Err(ReadError::NoKey);
        }
        let keys = self.0.iter().map(|it| &**it as &dyn age::Identity);
        let content = Decryptor::new_buffered(ArmoredReader::new(Cursor::new(head).chain(input)))
            .and_then(|it| it.decrypt(keys))
            .map_err(read_error)?;
        Ok(Box::new(Decoded(Format::Age, content)))
    }
}

fn read_error(error: DecryptError) -> ReadError {
    match error {
        DecryptError::NoMatchingKeys => ReadError::WrongKey,
        DecryptError::Io(error) => ReadError::decoding(Format::Age, error),
        _ => ReadError::Undecryptable,
    }
}

fn read_key_file(path: &Path) -> Result<Vec<Identity>, Error> {
    let name = file_argument::display_name(path);
    if has_private_key(&name) && !path.exists() {
        let text = "--decrypt-with needs the name of a file, but was given a private key";
        return Err(Error::new(Kind::Usage, text)
            .hint("save the key in a file, or pipe it into --decrypt-with -"));
    }
    let unusable = |why: &str| {
        Error::new(
            Kind::Usage,
            format!("cannot use {name} as a key file: {why}"),
        )
    };
    let bytes = file_argument::read_bytes(path)?;
    if Format::of(&bytes) == Format::Age {
        return Err(unusable("it is encrypted itself").hint(
            "if it is a key with a passphrase, pipe the output of `age -d` into --decrypt-with -",
        ));
    }
    parse_keys(&text_input::decode(&bytes).unwrap_or_default()).map_err(|why| {
        unusable(why).hint(format!(
            "name the file that age-keygen wrote, which has a line that starts with \
             {PRIVATE_KEY_PREFIX}"
        ))
    })
}

/// Finds the keys anywhere in the text, because password managers and shells add quotes and join lines.
fn parse_keys(text: &str) -> Result<Vec<Identity>, &'static str> {
    let parse = |word: &str| -> Option<Identity> {
        match word.parse::<x25519::Identity>() {
            Ok(key) => Some(Arc::new(key)),
            Err(_) => Some(Arc::new(word.parse::<pq::Identity>().ok()?)),
        }
    };
    let text = text.to_ascii_uppercase();
    let is_end = |it: char| !it.is_ascii_alphanumeric() && it != '-';
    let keys: Vec<Identity> = text
        .match_indices(PRIVATE_KEY_PREFIX)
        .filter_map(|(start, _)| parse(text[start..].split(is_end).next()?))
        .collect();
    if !keys.is_empty() {
        Ok(keys)
    } else if text.contains(PRIVATE_KEY_PREFIX) {
        Err("its private key is mistyped or incomplete")
    } else if text.contains("AGE-PLUGIN-") || text.contains("PRIVATE KEY-----") {
        Err("SSH keys, TLS keys and the keys of age plugins are not supported")
    } else if text.contains("AGE1") {
        Err("it has only a public key")
    } else {
        Err("it has no private key")
    }
}
