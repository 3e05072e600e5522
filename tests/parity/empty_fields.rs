//! Kubeconfigs as other programs write them, with null or empty values for absent fields, in used
//! and unused entries.

use crate::case::Case;
use crate::case::case;

/// String fields. Other cases cover a missing server (kubectl uses localhost) and a missing token
/// (it prompts).
const CLUSTER: [&str; 4] = [
    "certificate-authority",
    "certificate-authority-data",
    "proxy-url",
    "tls-server-name",
];
const USER: [&str; 9] = [
    "client-certificate",
    "client-certificate-data",
    "client-key",
    "client-key-data",
    "tokenFile",
    "username",
    "password",
    "as",
    "as-uid",
];

/// Fields of other types.
const OTHERS: [&str; 8] = [
    "auth-provider: ~",
    "exec: ~",
    "as-groups: ~",
    "as-user-extra: ~",
    "extensions: ~",
    "extensions: []",
    "as-groups: []",
    "as-user-extra: {}",
];

/// Content for unused entries, which are not validated.
const UNUSED: [&str; 9] = [
    "~",
    "{}",
    "{auth-provider: {name: oidc, config: ~}}",
    "{auth-provider: {config: {id-token: ~}}}",
    "{auth-provider: {}}",
    "{exec: {command: ~, args: ~, env: ~}}",
    "{exec: {command: c, env: [{name: A, value: ~}], args: [~]}}",
    "{exec: {}, token: a, username: b}",
    "{client-certificate: a, client-certificate-data: '', as-user-extra: {a: ~}}",
];

const SERVER: &str = "server: 'https://{https}'";
const AUTHORITY: &str = "certificate-authority: '{pki}/ca.crt'";

pub(crate) fn cases() -> Vec<Case> {
    let mut all: Vec<String> = used().collect();
    all.extend(UNUSED.map(|user| config(&format!("{SERVER}, {AUTHORITY}"), "token: used", user)));
    all.extend(lists());
    all.extend((1..=60).map(at_random));
    let variant = |text| case("variant", "", "").config(text);
    all.into_iter().map(variant).collect()
}

/// One field at a time, null and empty.
fn used() -> impl Iterator<Item = String> {
    let of_cluster = CLUSTER.iter().flat_map(|field| {
        let said = [SERVER, AUTHORITY].map(|said| (said, !said.starts_with(&format!("{field}:"))));
        let others = said
            .iter()
            .filter(|(_, other)| *other)
            .map(|(said, _)| *said);
        let others = others.collect::<Vec<_>>().join(", ");
        nothing(field)
            .map(move |nothing| config(&format!("{nothing}, {others}"), "token: used", "{}"))
    });
    let of_user = USER
        .iter()
        .flat_map(|field| nothing(field).map(|nothing| user(&format!("token: used, {nothing}"))));
    let others = OTHERS
        .iter()
        .map(|other| user(&format!("token: used, {other}")));
    of_cluster.chain(of_user).chain(others)
}

fn nothing(field: &str) -> [String; 2] {
    [format!("{field}: ~"), format!("{field}: ''")]
}

fn user(fields: &str) -> String {
    config(&format!("{SERVER}, {AUTHORITY}"), fields, "{token: unused}")
}

fn config(cluster: &str, used: &str, unused: &str) -> String {
    format!(
        "apiVersion: v1\nkind: Config\ncurrent-context: it\nclusters: [{{name: it, cluster: {{{cluster}}}}}]\n\
         users: [{{name: it, user: {{{used}}}}}, {{name: other, user: {unused}}}]\n\
         contexts: [{{name: it, context: {{cluster: it, user: it, namespace: its}}}}, {{name: other, context: ~}}]\n"
    )
}

/// Whole lists, names, and base64 in lines.
fn lists() -> Vec<String> {
    let usual = user("token: used");
    let data = "{ca64}";
    let changed = |from: &str, to: &str| usual.replace(from, to);
    vec![
        format!("{usual}preferences: ~\nextensions: ~\n"),
        changed("namespace: its", "namespace: ~"),
        changed("namespace: its", "namespace: ''"),
        changed("namespace: its", "namespace: its, extensions: ~"),
        changed("name: other, user", "name: ~, user"),
        changed("{name: other, context: ~}", "~"),
        changed("{name: other, context: ~}", "{name: other}"),
        changed("apiVersion: v1", "apiVersion: ~"),
        changed("kind: Config", "kind: ''"),
        changed(
            AUTHORITY,
            &format!("certificate-authority-data: \"{data}\\n\""),
        ),
        changed(
            AUTHORITY,
            &format!("certificate-authority: '', certificate-authority-data: '{data}'"),
        ),
        changed(
            AUTHORITY,
            &format!("{AUTHORITY}, insecure-skip-tls-verify: ~"),
        ),
        changed(
            AUTHORITY,
            "certificate-authority: ~, insecure-skip-tls-verify: true",
        ),
        user(
            "client-certificate: '', client-certificate-data: '{alice64}', client-key: ~, client-key-data: '{alice-key64}'",
        ),
        user("client-certificate-data: \"{alice64}\\r\\n\", client-key-data: \"{alice-key64}\\n\""),
    ]
}

/// Several fields at once, chosen by the seed.
fn at_random(seed: u64) -> String {
    let mut random = fastrand::Rng::with_seed(seed);
    let mut next = |below: usize| random.usize(..below);
    let mut used = vec!["token: used".to_owned()];
    for field in USER {
        if next(3) == 0 {
            used.push(nothing(field)[next(2)].clone());
        }
    }
    let mut cluster = vec![SERVER.to_owned(), AUTHORITY.to_owned()];
    for field in &CLUSTER[1..] {
        if next(3) == 0 {
            cluster.push(nothing(field)[next(2)].clone());
        }
    }
    let other = UNUSED[next(UNUSED.len())];
    config(&cluster.join(", "), &used.join(", "), other)
}
