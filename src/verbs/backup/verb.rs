//! Examples and required permissions of `backup`.

use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::optional;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;

/// Examples and required permissions of `backup`.
pub const VERB: VerbSpec = VerbSpec {
    name: "backup",
    group: Group::Look,
    place: 3,
    examples: &[
        ("Copy all data into a file", "backup zk -o zk.tgz"),
        (
            "Copy it to a bucket, and keep only the newest ten there",
            "backup zk s3://backups/zk/ --keep 10",
        ),
        ("See what has changed since", "backup diff zk.tgz zk"),
        (
            "Look at the largest parts of what is stored",
            "backup show zk.tgz",
        ),
        (
            "Copy what a server has on its disk, if the others are lost for good",
            "backup zk --from version-2",
        ),
        (
            "Have Kubernetes make one every night, and keep those of a week",
            "backup zk --schedule @daily --to pvc/backups --image my/kubectl-zk",
        ),
        (
            "Get back the data of a single node",
            "backup show zk.tgz /app/config >config",
        ),
    ],
    needs: &[
        required("pods", "list", "the servers"),
        required(PORT_FORWARD, "get", "receives the data over a port-forward"),
        required(
            PORT_FORWARD,
            "create",
            "receives the data over a port-forward",
        ),
        optional("configmaps", "get", "the ensemble's settings"),
        DISCOVER_UNMANAGED,
    ],
    formats: &[],
};
