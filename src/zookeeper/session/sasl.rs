//! Logs in with SASL DIGEST-MD5 (RFC 2831), and asks a server for a session's identities.

use md5::Digest as _;
use md5::Md5;
use tokio::io::AsyncRead;
use tokio::io::AsyncWrite;

use crate::ensemble::formatting::hex;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::jute::Encoder;
use crate::zookeeper::message::stat_and_acl::text;
use crate::zookeeper::session::Session;

const SASL: (&str, i32) = ("sasl", 102);
const WHO_AM_I: (&str, i32) = ("whoAmI", 107);

/// Every server has this realm and service (ZooKeeper: `ZooKeeperSaslServer`).
const REALM: &str = "zk-sasl-md5";
const URI: &str = "zookeeper/zk-sasl-md5";

impl<S: AsyncRead + AsyncWrite + Unpin> Session<S> {
    /// Authenticates the session, and verifies that the server knows the password too.
    pub(crate) async fn auth_sasl(
        &mut self,
        user: &str,
        password: &str,
    ) -> Result<(), SessionError> {
        let challenge = self.exchange_token("").await?;
        let nonce = challenge
            .split(',')
            .find_map(|it| it.strip_prefix("nonce=\"")?.strip_suffix('"'));
        let nonce = nonce.ok_or(Code::AuthFailed)?;
        let mut random = [0; 16];
        getrandom::fill(&mut random).map_err(|_| Code::AuthFailed)?;
        let client_nonce = hex(&random);
        let secret = [user, REALM, password].map(encode).join(&b':');
        let prove = |method: &str| proof(&secret, nonce, &client_nonce, &format!("{method}:{URI}"));
        let response = format!(
            r#"charset=utf-8,username="{user}",realm="{REALM}",nonce="{nonce}",nc=00000001,cnonce="{client_nonce}",digest-uri="{URI}",response={},qop=auth"#,
            prove("AUTHENTICATE")
        );
        match self.exchange_token(&response).await {
            Ok(answer) if answer == format!("rspauth={}", prove("")) => Ok(()),
            Ok(_) | Err(SessionError::Server(Code::SessionClosedRequireSaslAuth)) => {
                Err(Code::AuthFailed.into())
            }
            Err(error) => Err(error),
        }
    }

    /// Whether the server treats this session as the superuser's. Requires ZooKeeper 3.7.
    pub(crate) async fn is_superuser(&mut self) -> Result<bool, SessionError> {
        Ok(self
            .identities()
            .await?
            .iter()
            .any(|(scheme, _)| scheme == "super"))
    }

    /// Returns the session's identities as pairs of scheme and user. A server before 3.7 closes the connection instead.
    pub(crate) async fn identities(&mut self) -> Result<Vec<(String, String)>, SessionError> {
        self.call_opcode(WHO_AM_I, &Encoder::default(), |reply| {
            reply.vector(|it| Ok((text(it)?, text(it)?)))
        })
        .await
    }

    async fn exchange_token(&mut self, token: &str) -> Result<String, SessionError> {
        let mut body = Encoder::default();
        body.ustring(Some(token));
        self.call_opcode(SASL, &body, text).await
    }
}

/// Encodes a name or a password in ISO 8859-1 if possible, and otherwise in UTF-8, as RFC 2831
/// requires and Java does.
fn encode(text: &str) -> Vec<u8> {
    let latin1: Result<Vec<u8>, _> = text.chars().map(u8::try_from).collect();
    latin1.unwrap_or_else(|_| text.as_bytes().to_vec())
}

/// Computes the `response-value` of RFC 2831, section 2.1.2.1.
fn proof(secret: &[u8], nonce: &str, client_nonce: &str, request: &str) -> String {
    let key = Md5::new()
        .chain_update(Md5::digest(secret))
        .chain_update(format!(":{nonce}:{client_nonce}"));
    let (key, request) = (hex(&key.finalize()), hex(&Md5::digest(request)));
    hex(&Md5::digest(format!(
        "{key}:{nonce}:00000001:{client_nonce}:auth:{request}"
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_text_that_fits_latin1_is_encoded_in_it() {
        assert_eq!(encode("päÿ"), b"p\xe4\xff");
        assert_eq!(encode("pä€"), b"p\xc3\xa4\xe2\x82\xac");
    }

    #[test]
    fn matches_the_example_of_rfc_2831() {
        let prove = |request| {
            proof(
                b"chris:elwood.innosoft.com:secret",
                "OA6MG9tEQGm2hh",
                "OA6MHXh6VqTrRk",
                request,
            )
        };
        assert_eq!(
            prove("AUTHENTICATE:imap/elwood.innosoft.com"),
            "d388dad90d4bbd760a152321f2143af7"
        );
        assert_eq!(
            prove(":imap/elwood.innosoft.com"),
            "ea40f60335c427b5527b84dbabcdfffd"
        );
    }
}
