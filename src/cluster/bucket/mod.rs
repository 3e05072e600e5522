//! Files in a bucket of S3, or of any server that speaks its protocol. They travel in pieces, so memory stays flat, and each piece
//! has a deadline and is tried again. Must not know what is in them.

pub(crate) mod address;
mod provider;
mod settings;
mod transport;

use std::fs::File;
use std::io;
use std::io::Read as _;
use std::io::Seek as _;
use std::io::SeekFrom;
use std::io::Write;
use std::time::Duration;

use bytes::Bytes;
use http::Uri;
use object_store::MultipartUpload;
use object_store::ObjectStore as _;
use object_store::ObjectStoreExt as _;
use object_store::RetryConfig;
use object_store::aws::AmazonS3;
use object_store::aws::AmazonS3Builder;
use object_store::aws::Checksum;
use object_store::path::Path;

use crate::cluster::access::env::Env;
use crate::cluster::bucket::address::Address;
use crate::cluster::bucket::provider::Provider;
use crate::cluster::bucket::settings::Settings;
use crate::cluster::bucket::transport::Transport;

/// How much travels with one request. S3 takes 10,000 parts, each but the last of 5 MiB or more.
const PIECE: u64 = 8 << 20;

/// How often a request is repeated.
const RETRIES: usize = 3;

/// How long it may take to remove half an upload: whoever ended the command is waiting.
const FAREWELL: Duration = Duration::from_secs(5);

/// A bucket.
pub(crate) struct Bucket {
    store: AmazonS3,
    /// The same with checksums if `store` sends none, and the reverse. Object Lock requires them, and some servers refuse them.
    fallback: AmazonS3,
}

/// Why a bucket cannot be used. No secret is in the words.
#[derive(Debug, thiserror::Error)]
pub(crate) enum BucketError {
    /// Nothing says who we are.
    #[error(
        "no AWS credentials were found in the environment or in ~/.aws, and the machine gave none: {0}"
    )]
    NoCredentials(String),
    /// The environment, or the files of the AWS tools.
    #[error("{0}")]
    Settings(String),
    /// The server refuses, or cannot be reached.
    #[error("{0}")]
    Server(String),
    /// The file on this machine.
    #[error(transparent)]
    Io(#[from] io::Error),
}

impl BucketError {
    /// Whether the server objects to the form of the request. Servers have no common error code for checksums.
    fn is_bad_request(&self) -> bool {
        matches!(self, Self::Server(why) if why.starts_with("400 ") || why.starts_with("501 "))
    }
}

impl From<object_store::Error> for BucketError {
    fn from(error: object_store::Error) -> Self {
        Self::Server(cause(&error))
    }
}

/// The innermost cause: those around it repeat it.
fn cause(error: &(dyn std::error::Error + 'static)) -> String {
    let last = std::iter::successors(Some(error), |it| it.source()).last();
    let words = last.unwrap_or(error).to_string();
    words
        .replace("Server returned non-2xx status code: ", "")
        .trim_end_matches([':', ' '])
        .to_owned()
}

impl Bucket {
    /// The bucket of this address, with credentials, region and endpoint as the AWS tools find them; `endpoint` goes before theirs.
    ///
    /// # Errors
    /// The settings make no sense, or there are no credentials.
    pub(crate) async fn open(
        address: &Address,
        endpoint: Option<&Uri>,
        env: Env,
    ) -> Result<Self, BucketError> {
        let settings = Settings::read(&env, &address.bucket, endpoint);
        let settings = settings.map_err(BucketError::Settings)?;
        if settings.provider == Provider::Disabled {
            let why = "AWS_EC2_METADATA_DISABLED is true, so it was not asked";
            return Err(BucketError::NoCredentials(why.to_owned()));
        }
        let transport = Transport::new(env, settings.authority.as_deref(), settings.provider);
        let retry = RetryConfig {
            max_retries: RETRIES,
            ..RetryConfig::default()
        };
        let builder = settings.builder.with_retry(retry);
        let builder = builder.with_http_connector(transport.map_err(BucketError::Settings)?);
        let build = |builder: AmazonS3Builder| {
            builder
                .build()
                .map_err(|why| BucketError::Settings(cause(&why)))
        };
        let plain = build(builder.clone())?;
        let known = plain.credentials().get_credential().await;
        known.map_err(|why| BucketError::NoCredentials(cause(&why)))?;
        let builder = builder.with_credentials(plain.credentials().clone());
        let summed = build(builder.with_checksum_algorithm(Checksum::SHA256))?;
        let (store, fallback) = if settings.prefers_checksums {
            (summed, plain)
        } else {
            (plain, summed)
        };
        Ok(Self { store, fallback })
    }

    /// Uploads a file from where it stands. The key has it once all has arrived, and what it had before until then. `sent` is told
    /// how many bytes have. If `stop` ends first, that is given.
    ///
    /// # Errors
    /// The server's, or the file's.
    pub(crate) async fn put<T>(
        &self,
        key: &Path,
        mut file: &File,
        mut sent: impl FnMut(u64),
        stop: impl Future<Output = T>,
    ) -> Result<Option<T>, BucketError> {
        let (start, mut stop) = (file.stream_position()?, std::pin::pin!(stop));
        let refusal = match upload(&self.store, key, file, &mut sent, &mut stop).await {
            Err(refusal) if refusal.is_bad_request() => refusal,
            other => return other,
        };
        file.seek(SeekFrom::Start(start))?;
        match upload(&self.fallback, key, file, sent, stop).await {
            Err(again) if again.is_bad_request() => Err(refusal),
            other => other,
        }
    }

    /// Downloads a file. `came` is told how many bytes have, and of how many.
    ///
    /// # Errors
    /// The server's, or the file's.
    pub(crate) async fn get(
        &self,
        key: &Path,
        mut file: impl Write,
        mut came: impl FnMut(u64, u64),
    ) -> Result<(), BucketError> {
        let size = self.store.head(key).await?.size;
        for from in (0..size.div_ceil(PIECE)).map(|number| number * PIECE) {
            let to = size.min(from + PIECE);
            file.write_all(&self.store.get_range(key, from..to).await?)?;
            came(to, size);
        }
        Ok(())
    }

    /// The first bytes of a file, at most so many; none if there is no such file.
    ///
    /// # Errors
    /// The server's.
    pub(crate) async fn beginning(
        &self,
        key: &Path,
        most: u64,
    ) -> Result<Option<Bytes>, BucketError> {
        match self.store.get_range(key, 0..most).await {
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            bytes => Ok(Some(bytes?)),
        }
    }

    /// The names of the files in a folder that are not empty.
    ///
    /// # Errors
    /// The server's.
    pub(crate) async fn names(&self, folder: &Path) -> Result<Vec<String>, BucketError> {
        let files = self.store.list_with_delimiter(Some(folder)).await?.objects;
        let files = files.iter().filter(|it| 0 < it.size);
        let names = files.filter_map(|it| it.location.filename());
        Ok(names.map(str::to_owned).collect())
    }

    /// Deletes a file, if it is there.
    ///
    /// # Errors
    /// The server's.
    pub(crate) async fn remove(&self, key: &Path) -> Result<(), BucketError> {
        match self.store.delete(key).await {
            Err(object_store::Error::NotFound { .. }) => Ok(()),
            done => Ok(done?),
        }
    }
}

/// One attempt, which leaves no parts behind.
async fn upload<T>(
    store: &AmazonS3,
    key: &Path,
    file: &File,
    sent: impl FnMut(u64),
    stop: impl Future<Output = T>,
) -> Result<Option<T>, BucketError> {
    let mut upload = None;
    let result = tokio::select! {
        done = send(store, key, file, &mut upload, sent) => done.map(|()| None),
        stopped = stop => Ok(Some(stopped)),
    };
    // Parts that are never joined cost money until someone removes them.
    if let Some(mut upload) = upload.filter(|_| !matches!(result, Ok(None))) {
        drop(tokio::time::timeout(FAREWELL, upload.abort()).await);
    }
    result
}

async fn send(
    store: &AmazonS3,
    key: &Path,
    file: &File,
    upload: &mut Option<Box<dyn MultipartUpload>>,
    mut sent: impl FnMut(u64),
) -> Result<(), BucketError> {
    let mut next = piece(file)?;
    if (next.len() as u64) < PIECE {
        store.put(key, next.into()).await?;
        return Ok(());
    }
    let (upload, mut count) = (upload.insert(store.put_multipart(key).await?), 0);
    while !next.is_empty() {
        count += next.len() as u64;
        upload.put_part(next.into()).await?;
        sent(count);
        next = piece(file)?;
    }
    upload.complete().await?;
    Ok(())
}

fn piece(file: &File) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.take(PIECE).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests;
