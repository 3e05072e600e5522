//! Applies a CA's name constraints to a certificate (RFC 5280 §4.2.1.10).

use x509_parser::prelude::GeneralName;
use x509_parser::prelude::GeneralSubtree;
use x509_parser::prelude::X509Certificate;

/// Describes the first name of `certificate` that `ca` may not certify.
pub(super) fn forbidden_name(
    ca: &X509Certificate<'_>,
    certificate: &X509Certificate<'_>,
) -> Option<String> {
    let constraints = ca.name_constraints().ok()??.value;
    let alternative = certificate.subject_alternative_name().ok()?;
    let subject = certificate.subject();
    let subject = subject
        .iter()
        .next()
        .map(|_| GeneralName::DirectoryName(subject.clone()));
    let mut names = alternative
        .iter()
        .flat_map(|it| &it.value.general_names)
        .chain(&subject);
    let forbidden = names.find(|name| {
        is_in_any(name, constraints.permitted_subtrees.as_deref()) == Some(false)
            || is_in_any(name, constraints.excluded_subtrees.as_deref()) == Some(true)
    })?;
    Some(match forbidden {
        GeneralName::DNSName(name) => format!("the name {name}"),
        GeneralName::DirectoryName(name) => format!("the subject {name}"),
        GeneralName::RFC822Name(name) | GeneralName::URI(name) => format!("the address {name}"),
        _ => "one of its IP addresses".to_owned(),
    })
}

/// Returns `None` if no subtree is of the name's type.
fn is_in_any(name: &GeneralName<'_>, subtrees: Option<&[GeneralSubtree<'_>]>) -> Option<bool> {
    subtrees?
        .iter()
        .filter_map(|it| is_in(name, &it.base))
        .max()
}

fn is_in(name: &GeneralName<'_>, base: &GeneralName<'_>) -> Option<bool> {
    Some(match (name, base) {
        (GeneralName::DNSName(name), GeneralName::DNSName(base)) => {
            base.is_empty() || is_host_in(name, base) || is_host_in(name, &format!(".{base}"))
        }
        (GeneralName::RFC822Name(name), GeneralName::RFC822Name(base)) => {
            name == base || is_host_in(name.rsplit('@').next()?, base)
        }
        (GeneralName::URI(name), GeneralName::URI(base)) => {
            is_host_in(name.split_once("://")?.1.split(['/', ':']).next()?, base)
        }
        (GeneralName::IPAddress(address), GeneralName::IPAddress(range)) => {
            let (network, mask) = range.split_at(range.len() / 2);
            let mut bytes = address.iter().zip(network).zip(mask);
            address.len() == network.len()
                && bytes.all(|((own, other), mask)| own & mask == other & mask)
        }
        (GeneralName::DirectoryName(name), GeneralName::DirectoryName(base)) => {
            format!("{name}, ")
                .to_lowercase()
                .starts_with(&format!("{base}, ").to_lowercase())
                || base.iter().next().is_none()
        }
        _ => return None,
    })
}

/// A base with a leading dot stands for its subdomains.
fn is_host_in(host: &str, base: &str) -> bool {
    let (host, base) = (host.to_lowercase(), base.to_lowercase());
    host == base || base.starts_with('.') && host.ends_with(&base)
}
