//! Holds the hints for failed connections and TLS handshakes with the API server, and selects them
//! by the error message.

use crate::ensemble::suggestion::command;
use crate::text::Text;

/// Hints for a failed handshake, found by rustls' messages and ours.
pub(crate) fn tls(detail: &str) -> Option<&'static str> {
    let says = |word: &str| detail.contains(word);
    if says("unknown authority") || says("CaUsedAsEndEntity") {
        Some(
            "the server's certificate is not signed by the kubeconfig's certificate-authority: pass --certificate-authority",
        )
    } else if says("certificate is valid for") || says("cannot validate certificate") {
        Some("the certificate is for another name: pass --tls-server-name")
    } else if says("UnsupportedCertVersion") {
        Some(
            "the server's certificate is X.509 v1, which cannot be verified: have it reissued as v3",
        )
    } else if says("does not match") {
        Some("client-certificate and client-key do not belong together")
    } else if says("expired") || says("not yet valid") {
        Some("a certificate has expired: renew it, or check this machine's clock")
    } else {
        None
    }
}

/// Returns a hint for a connection that ended before a response.
pub(crate) fn connection(detail: &str) -> Option<Text> {
    match detail {
        "EOF" => Some(
            command!("kubectl config view --minify")
                .purpose(
                    "the server, or a proxy in front of it, closed the connection; check its \
                     address",
                )
                .in_cluster(),
        ),
        "malformed HTTP response" => {
            Some("the server may require TLS: begin its address with https://".into())
        }
        _ => None,
    }
}
