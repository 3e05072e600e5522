//! A client for S3 and compatible servers. Objects are transferred in parts, so memory use is
//! constant. Each part has a deadline and is retried.
//! Holds the part size, the retry limit and the messages of S3 errors.

mod aws_config;
mod credential_provider;
pub(crate) mod s3_url;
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
use jiff::Timestamp;
use object_store::MultipartUpload;
use object_store::ObjectStore as _;
use object_store::ObjectStoreExt as _;
use object_store::RetryConfig;
use object_store::aws::AmazonS3;
use object_store::aws::AmazonS3Builder;
use object_store::aws::Checksum;
use object_store::path::Path;

use crate::cluster::api_client::env::Env;
use crate::cluster::bucket::aws_config::Settings;
use crate::cluster::bucket::credential_provider::Provider;
use crate::cluster::bucket::s3_url::Address;
use crate::cluster::bucket::transport::Transport;

/// The number of bytes per request. S3 allows 10,000 parts, all but the last of at least 5 MiB.
const PART_SIZE: u64 = 8 << 20;

const RETRIES: usize = 3;

/// The timeout for aborting a partial upload. It is short because the user who interrupted the
/// command is waiting.
const ABORT_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) struct Bucket {
    store: AmazonS3,
    /// Like `store`, with the opposite checksum setting. Object Lock requires checksums, and some
    /// servers reject them.
    fallback: AmazonS3,
}

/// An S3 failure. Messages contain no secrets.
#[derive(Debug, thiserror::Error)]
pub(crate) enum BucketError {
    #[error(
        "no AWS credentials were found in the environment or in ~/.aws, and the machine gave none: {0}"
    )]
    NoCredentials(String),
    /// The environment or the AWS configuration files are invalid.
    #[error("{0}")]
    Settings(String),
    /// The server rejected the request or is unreachable.
    #[error("{0}")]
    Server(String),
    /// Reading or writing the local file failed.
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

/// Returns the message of the innermost error, which the outer errors only repeat.
fn cause(error: &(dyn std::error::Error + 'static)) -> String {
    let last = std::iter::successors(Some(error), |it| it.source()).last();
    let words = last.unwrap_or(error).to_string();
    words
        .replace("Server returned non-2xx status code: ", "")
        .trim_end_matches([':', ' '])
        .to_owned()
}

impl Bucket {
    /// Opens a bucket, resolving credentials, region and endpoint as the AWS tools do. `endpoint`
    /// overrides the configured one.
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

    /// Uploads a file from its current position. The object is replaced only when the upload is
    /// complete. `sent` receives the number of bytes uploaded so far. If `stop` completes first,
    /// returns its output.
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

    /// Downloads an object. `came` receives the number of bytes downloaded so far and the total.
    pub(crate) async fn get(
        &self,
        key: &Path,
        mut file: impl Write,
        mut came: impl FnMut(u64, u64),
    ) -> Result<(), BucketError> {
        let size = self.store.head(key).await?.size;
        for from in (0..size.div_ceil(PART_SIZE)).map(|number| number * PART_SIZE) {
            let to = size.min(from + PART_SIZE);
            file.write_all(&self.store.get_range(key, from..to).await?)?;
            came(to, size);
        }
        Ok(())
    }

    /// Returns the first `most` bytes of an object, or `None` if it does not exist.
    pub(crate) async fn read_prefix(
        &self,
        key: &Path,
        most: u64,
    ) -> Result<Option<Bytes>, BucketError> {
        match self.store.get_range(key, 0..most).await {
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            bytes => Ok(Some(bytes?)),
        }
    }

    /// Returns the time at which an object was written, if it exists and can be read.
    pub(crate) async fn modified(&self, key: &Path) -> Option<Timestamp> {
        Timestamp::from_second(self.store.head(key).await.ok()?.last_modified.timestamp()).ok()
    }

    /// Lists the names of the non-empty objects in a folder.
    pub(crate) async fn list(&self, folder: &Path) -> Result<Vec<String>, BucketError> {
        let files = self.store.list_with_delimiter(Some(folder)).await?.objects;
        let files = files.iter().filter(|it| 0 < it.size);
        let names = files.filter_map(|it| it.location.filename());
        Ok(names.map(str::to_owned).collect())
    }

    /// Deletes an object if it exists.
    pub(crate) async fn remove(&self, key: &Path) -> Result<(), BucketError> {
        match self.store.delete(key).await {
            Err(object_store::Error::NotFound { .. }) => Ok(()),
            done => Ok(done?),
        }
    }
}

/// Makes one upload attempt, and aborts it if it does not complete.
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
    // The parts of an incomplete upload are billed until they are deleted.
    if let Some(mut upload) = upload.filter(|_| !matches!(result, Ok(None))) {
        drop(tokio::time::timeout(ABORT_TIMEOUT, upload.abort()).await);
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
    let mut next = read_part(file)?;
    if (next.len() as u64) < PART_SIZE {
        store.put(key, next.into()).await?;
        return Ok(());
    }
    let (upload, mut count) = (upload.insert(store.put_multipart(key).await?), 0);
    while !next.is_empty() {
        count += next.len() as u64;
        upload.put_part(next.into()).await?;
        sent(count);
        next = read_part(file)?;
    }
    upload.complete().await?;
    Ok(())
}

fn read_part(file: &File) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.take(PART_SIZE).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests;
