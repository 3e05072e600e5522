//! Builds the record of an adoption, and the ensemble that adopts.

use std::ops::RangeInclusive;

use crate::ensemble::Ensemble;
use crate::ensemble::adoption::Adoption;
use crate::ensemble::adoption::Method;
use crate::ensemble::adoption::source::ClaimPath;
use crate::ensemble::adoption::source::Source;
use crate::ensemble::adoption::source::SourceDisk;
use crate::ensemble::adoption::source::SourceServer;
use crate::ensemble::adoption::source::SourceService;
use crate::ensemble::adoption::source::SourceWorkload;

pub(crate) fn new_ensemble(voters: u8) -> Ensemble {
    Ensemble {
        replicas: voters.try_into().unwrap(),
        ..Ensemble::new("zk".parse().unwrap())
    }
}

pub(crate) fn old_workload() -> SourceWorkload {
    SourceWorkload::StatefulSet("old".to_owned())
}

/// Returns the first record for the StatefulSet `old`, with the Services `old` and `old-headless`.
pub(crate) fn record(method: Method, ids: RangeInclusive<u8>) -> Adoption {
    let server = |index: i64| SourceServer {
        selector: [("pod".to_owned(), format!("old-{index}"))].into(),
        workload: Some(old_workload()),
        index,
        hostname: Some(format!("old-{index}")),
        is_observer: false,
    };
    let service = |is_headless| SourceService {
        is_headless,
        servers: ids.clone().collect(),
        targets: [2181, 2888, 3888].map(|it| (it, it)).into(),
    };
    let place = || ClaimPath {
        claim: "data-old-0".to_owned(),
        path: "data".to_owned(),
    };
    let source = Source {
        name: "old".to_owned(),
        labels: [("app".to_owned(), "old".to_owned())].into(),
        servers: ids.clone().zip((0..).map(server)).collect(),
        services: [
            ("old".to_owned(), service(false)),
            ("old-headless".to_owned(), service(true)),
        ]
        .into(),
        claims: (0..ids.len()).map(|it| format!("data-old-{it}")).collect(),
        disk: (method == Method::Copy).then(|| SourceDisk {
            snapshots: place(),
            logs: place(),
            user: 1001,
        }),
        ..Source::default()
    };
    Adoption {
        method,
        source,
        ..Adoption::default()
    }
}
