//! Type-checks a program that uses the whole public API of each release, so that a breaking change
//! fails to compile. Nothing calls these functions, so no code is generated for them.
//!
//! `hack/freeze` generates the programs. If one does not compile, restore the API: do not edit the
//! program. That of f68acf43 includes the hidden aliases that keep the names of 2efd1db.

use std::panic::RefUnwindSafe;
use std::panic::UnwindSafe;

/// All stable auto traits.
trait Auto: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe {}

impl<T: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe> Auto for T {}

trait Same<T> {}

impl<T> Same<T> for T {}

/// Accepts only a `T`. Unlike a type annotation, it allows no coercion.
fn is<T>(_: impl Same<T>) {}

fn any<T>() -> T {
    unreachable!()
}

#[allow(warnings, clippy::all, clippy::pedantic, reason = "it is generated")]
mod f68acf43 {
    use crate::Auto;
    use crate::any;
    use crate::is;

    include!("releases/f68acf43/rust_api.rs");
}

#[allow(warnings, clippy::all, clippy::pedantic, reason = "it is generated")]
mod release_34f17e07 {
    use crate::Auto;
    use crate::any;
    use crate::is;

    include!("releases/34f17e07/rust_api.rs");
}

#[allow(warnings, clippy::all, clippy::pedantic, reason = "it is generated")]
mod a5971786 {
    use crate::Auto;
    use crate::any;
    use crate::is;

    include!("releases/a5971786/rust_api.rs");
}

/// Some types of f68acf43 have no public path, but a program can reach their members through a
/// public item. The generated program has `_` for these types, so their members are listed here.
#[expect(dead_code, reason = "type-checking is the test")]
mod unnameable_types {
    use std::collections::BTreeMap;
    use std::collections::BTreeSet;

    use kubectl_zk::cli::Cli;
    use kubectl_zk::ensemble::observed::Member;
    use kubectl_zk::ensemble::observed::Observed;
    use kubectl_zk::ensemble::observed::backup_schedule::Backups;
    use kubectl_zk::ensemble::observed::identity::Identity;
    use kubectl_zk::ensemble::observed::inspection::AdminReport;
    use kubectl_zk::ensemble::observed::inspection::Znodes;
    use kubectl_zk::ensemble::observed::service_routing::Route;
    use kubectl_zk::ensemble::server_id::ServerId;
    use kubectl_zk::error::Exit;
    use kubectl_zk::ui::Ui;
    use kubectl_zk::ui::format::FormatError;
    use kubectl_zk::verbs::status::StatusArgs;

    use crate::any;
    use crate::is;

    fn facts(seen: &Observed) -> [bool; 12] {
        [
            seen.sealed.is(any::<&bool>()),
            seen.budget.is(any::<&Option<i32>>()),
            seen.routes.is(any::<&BTreeMap<String, Route>>()),
            seen.config_maps.is(any::<&BTreeSet<String>>()),
            seen.addresses
                .is(any::<&Option<BTreeMap<ServerId, String>>>()),
            seen.identity.is(any::<&Option<Identity>>()),
            seen.backups.is(any::<&Option<Backups>>()),
            seen.evictions.is(any::<&BTreeMap<ServerId, Vec<String>>>()),
            seen.znodes.is(any::<&Znodes>()),
            seen.admins.is(any::<&BTreeMap<ServerId, AdminReport>>()),
            seen.zones.is(any::<&BTreeMap<ServerId, String>>()),
            seen.barriers.is(any::<&BTreeSet<String>>()),
        ]
    }

    fn claim_and_peer_service(member: Member) {
        if let Some(it) = member.claim {
            is::<[bool; 3]>([it.lasts(), it.deleting, it.marked]);
            is::<[String; 5]>([it.name, it.uid, it.version, it.phase, it.size]);
            is::<[Option<String>; 2]>([it.uuid, it.reason]);
        }
        if let Some(it) = member.peer_service {
            is::<[String; 2]>([it.query(), it.name]);
            is::<BTreeMap<String, String>>(it.selector);
            is::<(Vec<String>, Option<i32>)>((it.pods, it.lacks));
        }
    }

    fn output(args: StatusArgs, error: FormatError) {
        if let Some(it) = args.sort_by {
            is::<Result<Vec<u8>, _>>(it.sort(any::<Vec<u8>>()));
        }
        if let FormatError::JsonPath(it) = error {
            is::<(String, _)>((it.template, it.reason));
        }
    }

    fn stop(ui: &Ui) -> Option<Exit> {
        Cli::read(["zk"]).err().map(|it| it.show(ui))
    }
}
