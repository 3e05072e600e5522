//! Opens the S3 bucket that the user named, and turns its errors into messages with hints.

use std::path::Path;

use crate::cluster::Env;
use crate::cluster::bucket::Bucket;
use crate::cluster::bucket::BucketError;
use crate::cluster::bucket::s3_url::Address;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::backup::S3EndpointFlags;

/// Parses `path` as an `s3://` address. Returns `None` for an ordinary path.
pub(crate) fn parse_address(path: &Path) -> Result<Option<Address>, Error> {
    let text = path.to_string_lossy();
    let wrong = |why| Error::new(Kind::Usage, format!("invalid address {text:?}: {why}"));
    Address::parse(&text).map_err(wrong)
}

/// Opens the bucket of `address` with the AWS settings and credentials of this process.
pub(crate) async fn open(address: &Address, endpoint: &S3EndpointFlags) -> Result<Bucket, Error> {
    let opened = Bucket::open(address, endpoint.url.as_ref(), Env::from_process()).await;
    opened.map_err(|why| to_error("use", address, why))
}

/// Builds an error such as `cannot read s3://…`, with its cause and a hint.
pub(crate) fn to_error(what: &str, address: &Address, why: BucketError) -> Error {
    let error = |kind| Error::new(kind, format!("cannot {what} {address}"));
    match why {
        BucketError::NoCredentials(_) => error(Kind::Usage)
            .hint("set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"),
        BucketError::Server(_) => error(Kind::Cluster)
            .hint("check the name, the credentials, AWS_REGION and --s3-endpoint"),
        BucketError::Settings(_) | BucketError::Io(_) => error(Kind::Usage),
    }
    .caused_by(why)
}
