//! Tests S3 requests against servers on the loopback interface. Every environment here either
//! disables the instance metadata service or redirects it to such a server.

use super::*;

use std::sync::Arc;
use std::sync::Mutex;

use tokio::io::AsyncBufReadExt as _;
use tokio::io::AsyncReadExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::io::BufReader;
use tokio::net::TcpListener;
use tokio::net::TcpStream;

const DISABLED: (&str, &str) = ("AWS_EC2_METADATA_DISABLED", "true");
const KEY: (&str, &str) = ("AWS_ACCESS_KEY_ID", "tester");
const SECRET: (&str, &str) = ("AWS_SECRET_ACCESS_KEY", "secret");
const CREDENTIALS: &str = r#"{"AccessKeyId":"provided","SecretAccessKey":"s","Token":"t","Expiration":"2099-01-01T00:00:00Z"}"#;

/// The S3 checksum header for `abc`.
const CHECKSUM: &str = "x-amz-checksum-sha256: ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0=";

/// The status with any extra headers, and the body.
type Answer = (&'static str, &'static str);

const OK: Answer = ("200 OK\r\netag: \"1\"", "");

struct Server {
    url: String,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Server {
    async fn start(answer: fn(&str) -> Answer) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let requests = Arc::<Mutex<Vec<String>>>::default();
        let log = requests.clone();
        tokio::spawn(async move {
            loop {
                let mut stream = BufReader::new(listener.accept().await.unwrap().0);
                let request = read(&mut stream).await;
                let (status, body) = answer(&request);
                log.lock().unwrap().push(request);
                let length = body.len();
                let text = format!(
                    "HTTP/1.1 {status}\r\ncontent-length: {length}\r\nconnection: close\r\n\r\n{body}"
                );
                stream.write_all(text.as_bytes()).await.unwrap();
            }
        });
        Self { url, requests }
    }

    fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }

    /// For each request, whether it had the right checksum. Each must have had the whole file.
    fn checksums(&self) -> Vec<bool> {
        let requests = self.requests();
        assert!(requests.iter().all(|it| it.ends_with("\r\nabc")));
        requests.iter().map(|it| it.contains(CHECKSUM)).collect()
    }

    async fn put<const N: usize>(&self, variables: [(&str, &str); N]) -> Result<(), BucketError> {
        let address = Address::parse("s3://b/k").unwrap().unwrap();
        let endpoint = self.url.parse().unwrap();
        let bucket = Bucket::open(&address, Some(&endpoint), Env::of(variables)).await?;
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(b"abc").unwrap();
        file.rewind().unwrap();
        let never = std::future::pending::<()>();
        bucket.put(&address.key, &file, drop, never).await.map(drop)
    }
}

async fn read(stream: &mut BufReader<TcpStream>) -> String {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        assert_ne!(stream.read_line(&mut head).await.unwrap(), 0);
    }
    let length = head
        .lines()
        .find_map(|it| it.strip_prefix("content-length: "));
    let mut body = vec![0; length.map_or(0, |it| it.parse().unwrap())];
    stream.read_exact(&mut body).await.unwrap();
    head + &String::from_utf8(body).unwrap()
}

fn with_object_lock(request: &str) -> Answer {
    let refusal = "<Code>InvalidRequest</Code><Message>a checksum is required</Message>";
    if request.contains(CHECKSUM) {
        OK
    } else {
        ("400 Bad Request", refusal)
    }
}

#[tokio::test]
async fn a_bucket_with_object_lock_gets_a_checksum() {
    let s3 = Server::start(with_object_lock).await;
    s3.put([KEY, SECRET, DISABLED]).await.unwrap();
    assert_eq!(s3.checksums(), [true]);
    let s3 = Server::start(with_object_lock).await;
    let sparing = ("AWS_REQUEST_CHECKSUM_CALCULATION", "WHEN_REQUIRED");
    s3.put([KEY, SECRET, DISABLED, sparing]).await.unwrap();
    assert_eq!(s3.checksums(), [false, true]);
}

#[tokio::test]
async fn a_server_that_refuses_checksums_gets_none() {
    let s3 = Server::start(|request| {
        if request.contains("x-amz-checksum") {
            ("400 Bad Request", "")
        } else {
            OK
        }
    })
    .await;
    s3.put([KEY, SECRET, DISABLED]).await.unwrap();
    assert_eq!(s3.checksums(), [true, false]);
}

#[tokio::test]
async fn another_refusal_is_reported_as_it_is() {
    let s3 = Server::start(|_| ("403 Forbidden", "<Code>AccessDenied</Code>")).await;
    let why = s3.put([KEY, SECRET, DISABLED]).await.unwrap_err();
    assert_eq!(why.to_string(), "403 Forbidden: AccessDenied");
    assert_eq!(s3.checksums(), [true]);
}

#[tokio::test]
async fn the_region_of_a_bucket_is_named() {
    let s3 = Server::start(|_| ("301 Moved\r\nx-amz-bucket-region: eu-west-1", "")).await;
    let why = s3.put([KEY, SECRET, DISABLED]).await.unwrap_err();
    assert!(
        why.to_string().ends_with("set AWS_REGION=eu-west-1"),
        "{why}"
    );
    assert_eq!(s3.requests().len(), 1);
}

#[tokio::test]
async fn a_containers_endpoint_gets_its_token_and_nobody_else_does() {
    let (s3, agent) = (
        Server::start(|_| OK).await,
        Server::start(|_| ("200 OK", CREDENTIALS)).await,
    );
    let url = format!("{}/credentials?id=1", agent.url);
    let url = ("AWS_CONTAINER_CREDENTIALS_FULL_URI", url.as_str());
    let token = ("AWS_CONTAINER_AUTHORIZATION_TOKEN", "t0ken");
    s3.put([url, token, DISABLED]).await.unwrap();
    s3.put([url, DISABLED]).await.unwrap();
    let asked = agent.requests();
    assert_eq!(asked.len(), 2);
    assert!(asked[0].starts_with("GET /credentials?id=1 "), "{asked:?}");
    assert!(asked[0].contains("authorization: t0ken\r\n") && !asked[1].contains("authorization"));
    let signed = &s3.requests()[0];
    assert!(signed.contains("Credential=provided/") && !signed.contains("t0ken"));
}

#[tokio::test]
async fn instance_metadata_is_asked_where_it_was_moved_unless_it_is_disabled() {
    let s3 = Server::start(|_| OK).await;
    let metadata = Server::start(|request| match request.split(' ').nth(1) {
        Some("/latest/api/token") => ("200 OK", "session"),
        Some("/latest/meta-data/iam/security-credentials/") => ("200 OK", "role"),
        Some("/latest/meta-data/iam/security-credentials/role") => ("200 OK", CREDENTIALS),
        _ => ("404 Not Found", ""),
    })
    .await;
    let moved = ("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url.as_str());
    let patient = ("AWS_METADATA_SERVICE_TIMEOUT", "60");
    // Check before any request that `object_store` will not use its default metadata endpoint.
    let builder = Settings::read(&Env::of([moved]), "b", None)
        .unwrap()
        .builder;
    let told = builder.get_config_value(&"metadata_endpoint".parse().unwrap());
    assert_eq!(told.as_ref(), Some(&metadata.url));

    let why = s3.put([moved, DISABLED]).await.unwrap_err();
    assert!(matches!(why, BucketError::NoCredentials(_)), "{why}");
    assert!(metadata.requests().is_empty() && s3.requests().is_empty());

    s3.put([moved, patient]).await.unwrap();
    assert_eq!(metadata.requests().len(), 3);
    assert!(s3.requests()[0].contains("Credential=provided/"));
}
