//! A client pod with a known request rate. Bash sends prepared requests, which costs far less than a JVM.

use serde_json::json;

use crate::harness::namespace::Namespace;

/// Sends `SETUP`, and then `REQUEST` on a fixed schedule, so that a delay does not lower the rate.
const SCRIPT: &str = r#"
exec 3<>"/dev/tcp/$SERVER/2181" || exit
printf "$CONNECT" >&3
head -c 1 <&3 >/dev/null
coproc { cat <&3 >/dev/null; echo closed; }
printf "$SETUP" >&3
due=${EPOCHREALTIME/./}
while printf "$REQUEST" >&3; do
    ((due += 1000000 / RATE, left = due - ${EPOCHREALTIME/./}, left > 0)) || continue
    printf -v pause 0.%06d "$left"
    ! read -r -t "$pause" -u "${COPROC[0]}" || exit 1
done"#;

/// The size of each client's znode.
pub(super) const BYTES: u16 = 2000;

const CREATE: i32 = 1;
const EXISTS: i32 = 3;
const GET_DATA: i32 = 4;
const SET_DATA: i32 = 5;

pub(super) struct PacedClient<'a> {
    pub(super) namespace: &'a Namespace,
    /// The name of the pod and of its top-level znode.
    pub(super) name: &'static str,
    /// The requests per second; at least two.
    pub(super) rate: u8,
    /// Whether it writes its znode instead of reading it.
    pub(super) writes: bool,
    pub(super) watches: u8,
    pub(super) ephemerals: u8,
}

impl PacedClient<'_> {
    pub(super) fn start(&self, image: &str, server: &str) {
        let path = |rest: &str| sized(format!("/{}{rest}", self.name).as_bytes());
        let data = sized(&vec![b'x'; BYTES.into()]);
        let open = [ints(&[1, 31]), sized(b"world"), sized(b"anyone")].concat();
        let create = |rest: &str, mode| {
            frame(&[
                &ints(&[1, CREATE]),
                &path(rest),
                &data,
                &open,
                &ints(&[mode]),
            ])
        };
        let mut setup = create("", 0);
        setup.extend((0..self.ephemerals).map(|it| create(&format!("/own-{it}"), 1)));
        setup.extend(
            (0..self.watches)
                .map(|it| frame(&[&ints(&[1, EXISTS]), &path(&format!("/awaited-{it}")), &[1]])),
        );
        let request = if self.writes {
            frame(&[&ints(&[1, SET_DATA]), &path(""), &data, &ints(&[-1])])
        } else {
            frame(&[&ints(&[1, GET_DATA]), &path(""), &[0]])
        };
        let connect = frame(&[&ints(&[0, 0, 0, 40_000, 0, 0]), &sized(&[0; 16]), &[0]]);
        let env = [
            ("SERVER", server.to_owned()),
            ("RATE", self.rate.to_string()),
            ("CONNECT", connect),
            ("SETUP", setup),
            ("REQUEST", request),
        ]
        .map(|(name, value)| json!({"name": name, "value": value}));
        let container = json!({"name": "client", "image": image, "command": ["bash", "-c", SCRIPT], "env": env,
            "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}});
        let security = json!({"runAsNonRoot": true, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}});
        self.namespace.apply(&json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": self.name},
            "spec": {"containers": [container], "securityContext": security, "terminationGracePeriodSeconds": 0}}));
    }
}

fn ints(values: &[i32]) -> Vec<u8> {
    values.iter().flat_map(|it| it.to_be_bytes()).collect()
}

fn sized(bytes: &[u8]) -> Vec<u8> {
    [&ints(&[bytes.len().try_into().unwrap()]), bytes].concat()
}

/// Returns a request as a format for `printf`.
fn frame(parts: &[&[u8]]) -> String {
    sized(&parts.concat())
        .escape_ascii()
        .to_string()
        .replace('%', "%%")
}
