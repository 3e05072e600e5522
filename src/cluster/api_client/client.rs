//! Builds the Kubernetes client that all of `cluster` uses, with a connect timeout and user agent.
//!
//! kube's layers are assembled here because `Client::try_from` leaves Nagle's algorithm on (47 ms
//! for a LIST instead of 4.5 ms), retries for minutes, and sends no `User-Agent`.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use http::HeaderValue;
use http::Uri;
use http::header::USER_AGENT;
use hyper_util::client::legacy::Builder;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::proxy::SocksV5;
use hyper_util::client::legacy::connect::proxy::Tunnel;
use hyper_util::rt::TokioExecutor;
use kube::Client;
use kube::Config;
use kube::client::ConfigExt as _;
use tower::BoxError;
use tower::ServiceBuilder;
use tower_http::decompression::DecompressionLayer;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

use crate::cluster::api_client::config_precedence;
use crate::cluster::api_client::env::Env;
use crate::cluster::api_client::flags::Connection;
use crate::cluster::api_client::kubeconfig::Chosen;
use crate::cluster::api_client::kubeconfig_validation;
use crate::cluster::api_client::local_config_files;
use crate::cluster::api_client::proxy;
use crate::cluster::api_client::request_retry::REQUEST_TIMEOUT;
use crate::cluster::api_client::request_retry::Sender;
use crate::cluster::api_client::settings::Settings;
use crate::cluster::api_client::spare_connections::SpareConnections;
use crate::cluster::api_client::token_refresh::Login;
use crate::cluster::api_client::token_refresh::login;
use crate::cluster::api_client::warnings::Warnings;
use crate::cluster::api_client::x509_v1_client_tls;
use crate::cluster::fault::Fault;
use crate::cluster::fault::config_error::BadConfig;

/// The TCP connect timeout (kube's default).
const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// An API server client and its resolved connection details.
#[derive(Clone)]
pub struct Connected {
    /// The client; cheap to clone.
    pub client: Client,
    /// The namespace to work in.
    pub namespace: String,
    /// The kubeconfig context, or empty if none was used.
    pub context: String,
    /// The API server's URL.
    pub server: String,
    /// The API server's warnings.
    pub warnings: Warnings,
}

/// Reads flags, kubeconfig and environment, runs the credential plugin if there is
/// one, and builds the client. Sends nothing yet.
pub(crate) async fn connect(connection: &Connection, env: &Env) -> Result<Connected, Fault> {
    let mut settings = config_precedence::settings(connection, env)?;
    kubeconfig_validation::files(&settings)?;
    let login = login(&mut settings.user, &settings.cluster, env).await?;
    let warnings = Warnings::default();
    let client = client(&settings, warnings.clone(), login)?;
    let Settings {
        namespace,
        context,
        server,
        ..
    } = settings;
    let server = server.to_string().trim_end_matches('/').to_owned();
    Ok(Connected {
        client,
        namespace,
        context,
        server,
        warnings,
    })
}

/// Returns the user agent in kubectl's format: `kubectl-zk/VERSION (OS/ARCH)`.
pub(crate) fn user_agent() -> String {
    format!("kubectl-zk/{} ({})", env!("CARGO_PKG_VERSION"), platform())
}

/// Returns the build target with Go's names, such as `linux/amd64`.
pub(crate) fn platform() -> String {
    let arch = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    let os = match std::env::consts::OS {
        "macos" => "darwin",
        other => other,
    };
    format!("{os}/{arch}")
}

fn client(settings: &Settings, warnings: Warnings, login: Option<Login>) -> Result<Client, Fault> {
    install_crypto();
    let config = kube_config(settings)?;
    let sender = Sender {
        transport: transport(&config, true)?,
        server: host_and_port(&settings.server).into(),
        deadline: match settings.request_timeout {
            None => Some(REQUEST_TIMEOUT),
            Some(timeout) => Some(timeout).filter(|timeout| !timeout.is_zero()),
        },
        warnings,
        login: login.map(Arc::new),
    };
    let gzip = DecompressionLayer::new().gzip(!config.disable_compression);
    let service = ServiceBuilder::new()
        .layer(config.base_uri_layer())
        .layer(gzip)
        .option_layer(config.auth_layer()?)
        .layer(config.extra_headers_layer()?)
        .map_err(BoxError::from)
        .service_fn(move |request| sender.clone().send(request));
    Ok(Client::new(service, settings.namespace.clone()))
}

/// Builds an HTTP client for a server other than the API server. It trusts the CA certificates in
/// `authority`, or the system's if that is `None`.
pub(crate) fn client_for(
    server: &Uri,
    authority: Option<Vec<Vec<u8>>>,
    env: &Env,
) -> Result<Client, Fault> {
    install_crypto();
    let mut config = Config::new(server.clone());
    let is_plain = server.scheme_str() == Some("http");
    config.root_cert = authority.or(is_plain.then(Vec::new));
    config.proxy_url = proxy::choose(server, &Chosen::default(), env)?;
    transport(&config, false)
}

/// Builds the connection pool: TCP with `TCP_NODELAY`, an optional proxy, then TLS.
fn transport(config: &Config, keeps_spares: bool) -> Result<Client, Fault> {
    let mut http = HttpConnector::new();
    http.enforce_http(false);
    http.set_nodelay(true);
    http.set_connect_timeout(Some(CONNECT_TIMEOUT));
    let builder = || Builder::new(TokioExecutor::new());
    let namespace = config.default_namespace.clone();
    let Some(proxy) = config.proxy_url.clone() else {
        let https = x509_v1_client_tls::connector(config, http)?;
        return Ok(Client::new(
            builder().build(SpareConnections::new(https, keeps_spares)),
            namespace,
        ));
    };
    Ok(match proxy.scheme_str() {
        Some("socks5") => {
            let https = x509_v1_client_tls::connector(config, socks(proxy, http))?;
            Client::new(
                builder().build(SpareConnections::new(https, keeps_spares)),
                namespace,
            )
        }
        Some("https") => {
            let http = x509_v1_client_tls::connector(config, http)?;
            let https = x509_v1_client_tls::connector(config, tunnel(proxy, http))?;
            Client::new(
                builder().build(SpareConnections::new(https, keeps_spares)),
                namespace,
            )
        }
        _ => {
            let https = x509_v1_client_tls::connector(config, tunnel(proxy, http))?;
            Client::new(
                builder().build(SpareConnections::new(https, keeps_spares)),
                namespace,
            )
        }
    })
}

fn socks(url: Uri, http: HttpConnector) -> SocksV5<HttpConnector> {
    let user_info = proxy::user_info(&url);
    let socks = SocksV5::new(url, http);
    match user_info {
        Some((user, password)) => socks.with_auth(user, password),
        None => socks,
    }
}

fn tunnel<C>(url: Uri, connector: C) -> Tunnel<C> {
    let user_info = proxy::user_info(&url);
    let tunnel = Tunnel::new(url, connector);
    let basic =
        user_info.map(|(user, password)| BASE64_STANDARD.encode(format!("{user}:{password}")));
    match basic.and_then(|basic| HeaderValue::try_from(format!("Basic {basic}")).ok()) {
        Some(header) => tunnel.with_auth(header),
        None => tunnel,
    }
}

fn kube_config(settings: &Settings) -> Result<Config, BadConfig> {
    let cluster = &settings.cluster;
    let mut config = Config::new(settings.server.clone());
    config.default_namespace.clone_from(&settings.namespace);
    config.root_cert = authority(settings)?;
    config.accept_invalid_certs = cluster.insecure_skip_tls_verify.unwrap_or(false);
    config.disable_compression = cluster.disable_compression.unwrap_or(false);
    config.tls_server_name = cluster
        .tls_server_name
        .clone()
        .filter(|name| !name.is_empty());
    config.proxy_url.clone_from(&settings.proxy);
    config.auth_info = settings.user.clone();
    config.default_retry = false;
    if let Ok(agent) = HeaderValue::try_from(user_agent()) {
        config.headers.push((USER_AGENT, agent));
    }
    Ok(config)
}

/// Returns the configured CA certificates as DER, or `None` to use the system's.
fn authority(settings: &Settings) -> Result<Option<Vec<Vec<u8>>>, BadConfig> {
    let cluster = &settings.cluster;
    let (path, read) = match (
        &cluster.certificate_authority_data,
        &cluster.certificate_authority,
    ) {
        (Some(data), _) if !data.is_empty() => (
            "data".into(),
            BASE64_STANDARD
                .decode(data)
                .map_err(|error| error.to_string()),
        ),
        (_, Some(path)) if !path.is_empty() => (
            PathBuf::from(path),
            local_config_files::bytes(path).map_err(|error| error.to_string()),
        ),
        _ => return Ok(None),
    };
    let read = read.and_then(|pem| certificates(&pem));
    read.map(Some).map_err(|why| BadConfig::Material {
        what: "certificate-authority",
        path,
        why,
    })
}

/// Converts the certificates of a PEM file to DER. Fails if there is none or one is malformed.
pub(crate) fn certificates(pem: &[u8]) -> Result<Vec<Vec<u8>>, String> {
    let parsed = CertificateDer::pem_slice_iter(pem).map(|it| it.map(|der| der.to_vec()));
    let all: Result<Vec<_>, _> = parsed.collect();
    let all = Some(all.map_err(|error| error.to_string())?).filter(|all| !all.is_empty());
    all.ok_or_else(|| "it contains no certificate".to_owned())
}

/// Installs the process-wide rustls crypto provider, unless one is installed.
fn install_crypto() {
    if rustls::crypto::CryptoProvider::get_default().is_none() {
        // This fails only if another thread installed the provider first.
        let _ = rustls::crypto::ring::default_provider().install_default();
    }
}

fn host_and_port(server: &Uri) -> String {
    let port = server.port_u16().unwrap_or(match server.scheme_str() {
        Some("https") => 443,
        _ => 80,
    });
    format!("{}:{port}", server.host().unwrap_or_default())
}

#[cfg(test)]
mod tests;
