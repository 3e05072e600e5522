//! What people and controllers do to the objects of the ensemble `zk`, and the verbs that must cope
//! with it. `tests/live` uses the same table.

/// The command lines of one change. `{dir}` is a temporary folder, and `{n}` an unused number.
pub(crate) type Verb = &'static [&'static str];

pub(crate) const RESTART: Verb = &["restart zk"];
pub(crate) const RESTART_ONE: Verb = &["restart zk --id 3"];
pub(crate) const REPLACE: Verb = &["replace zk --id 3"];
pub(crate) const UPDATE: Verb = &["update zk --config maxSessionTimeout=5000{n}"];
pub(crate) const ANNOTATE: Verb = &["update zk --service-annotation example.com/serial={n}"];
pub(crate) const COMPLETE: Verb = &["create zk"];
pub(crate) const ROTATE: Verb = &["tls rotate zk"];
pub(crate) const SHRINK: Verb = &["scale zk --replicas 1", "scale zk --replicas 3"];
pub(crate) const RECREATE: Verb = &["delete zk", "create zk"];
pub(crate) const RESTORE: Verb = &[
    "backup zk -o {dir}/{n}.tgz",
    "restore zk --from {dir}/{n}.tgz --confirm zk --save-to {dir}",
];

pub(crate) struct Edit {
    /// The kind of object, a slash, and what happens to it.
    pub(crate) name: &'static str,
    /// The arguments of kubectl. In addition, `copy KIND NAME` saves an object as `NAME-copy`, and
    /// `own KIND NAME KIND NAME` makes the second object the owner of the first.
    pub(crate) commands: &'static [&'static str],
    /// What reverts the edit, apart from deleting the copies and `update --force-conflicts`.
    pub(crate) undo: &'static [&'static str],
    /// The verb that the edit is most likely to mislead.
    pub(crate) verb: Verb,
    /// Whether that verb must succeed at once, because the edit makes no difference to it.
    /// After a harmless copy, every verb must.
    pub(crate) is_harmless: bool,
}

const fn obstacle(name: &'static str, verb: Verb, commands: &'static [&'static str]) -> Edit {
    Edit {
        name,
        commands,
        undo: &[],
        verb,
        is_harmless: false,
    }
}

const fn harmless(name: &'static str, verb: Verb, commands: &'static [&'static str]) -> Edit {
    Edit {
        is_harmless: true,
        ..obstacle(name, verb, commands)
    }
}

impl Edit {
    const fn undone_by(self, undo: &'static [&'static str]) -> Self {
        Self { undo, ..self }
    }
}

pub(crate) const EDITS: &[Edit] = &[
    obstacle(
        "statefulset/rolling-update",
        RESTART,
        &[
            r#"patch statefulset zk-server-1 zk-server-2 zk-server-3 --type=merge -p '{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}'"#,
        ],
    ),
    obstacle(
        "statefulset/partition",
        RESTART_ONE,
        &[
            r#"patch statefulset zk-server-3 --type=merge -p '{"spec":{"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":1}}}}'"#,
        ],
    ),
    obstacle(
        "statefulset/scaled-to-zero",
        REPLACE,
        &["scale statefulset zk-server-3 --replicas 0"],
    ),
    harmless(
        "statefulset/scaled-up",
        RESTART_ONE,
        &["scale statefulset zk-server-3 --replicas 2"],
    )
    .undone_by(&["scale statefulset zk-server-3 --replicas 1"]),
    harmless(
        "statefulset/scaled-up-and-back",
        REPLACE,
        &[
            "scale statefulset zk-server-3 --replicas 2",
            "scale statefulset zk-server-3 --replicas 1",
        ],
    ),
    obstacle(
        "statefulset/ordinals",
        REPLACE,
        &[r#"patch statefulset zk-server-3 --type=merge -p '{"spec":{"ordinals":{"start":1}}}'"#],
    ),
    obstacle(
        "statefulset/deletes-claims",
        RECREATE,
        &[
            r#"patch statefulset zk-server-1 zk-server-2 zk-server-3 --type=merge -p '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Delete"}}}'"#,
        ],
    ),
    obstacle(
        "statefulset/deleted-without-its-pod",
        RESTORE,
        &["delete statefulset zk-server-3 --cascade=orphan"],
    ),
    harmless(
        "statefulset/deleted",
        COMPLETE,
        &["delete statefulset zk-server-3"],
    ),
    harmless(
        "statefulset/copied",
        RESTART_ONE,
        &["copy statefulset zk-server-3"],
    ),
    obstacle(
        "statefulset/tracked-by-argo-cd",
        ANNOTATE,
        &["label --overwrite statefulset zk-server-3 app.kubernetes.io/instance=shop"],
    ),
    obstacle(
        "statefulset/claimed-by-helm",
        ANNOTATE,
        &["label --overwrite statefulset zk-server-3 app.kubernetes.io/managed-by=Helm"],
    ),
    harmless(
        "template/rollout-restart",
        RESTART_ONE,
        &[
            r#"patch statefulset zk-server-3 --type=merge -p '{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"2026-01-01T00:00:00Z"}}}}}'"#,
        ],
    ),
    harmless(
        "template/reloader-variable",
        UPDATE,
        &[
            r#"patch statefulset zk-server-3 --type=json -p '[{"op":"add","path":"/spec/template/spec/containers/0/env/-","value":{"name":"STAKATER_ZK_SECRET","value":"1"}}]'"#,
        ],
    ),
    obstacle(
        "template/set-image",
        RESTART_ONE,
        &[
            r#"patch statefulset zk-server-3 --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/image","value":"zookeeper:3.9.77"}]'"#,
        ],
    ),
    obstacle(
        "template/data-in-empty-dir",
        RESTART_ONE,
        &[
            r#"patch statefulset zk-server-1 zk-server-2 zk-server-3 --type=json -p '[{"op":"add","path":"/spec/template/spec/volumes/-","value":{"name":"scratch","emptyDir":{}}},{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0/name","value":"scratch"}]'"#,
        ],
    ),
    obstacle(
        "template/data-on-another-claim",
        REPLACE,
        &[
            "copy persistentvolumeclaim data-zk-server-3-0",
            r#"patch statefulset zk-server-3 --type=json -p '[{"op":"add","path":"/spec/template/spec/volumes/-","value":{"name":"saved","persistentVolumeClaim":{"claimName":"data-zk-server-3-0-copy"}}},{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0/name","value":"saved"}]'"#,
            "delete pod zk-server-3-0",
        ],
    ),
    obstacle(
        "template/common-labels",
        RESTART_ONE,
        &[
            r#"patch statefulset zk-server-1 zk-server-2 zk-server-3 --type=merge -p '{"spec":{"template":{"metadata":{"labels":{"app.kubernetes.io/name":"shop"}}}}}'"#,
        ],
    ),
    harmless("pod/deleted", COMPLETE, &["delete pod zk-server-3-0"]),
    harmless(
        "pod/annotated-for-autoscalers",
        RESTART_ONE,
        &[
            "annotate --overwrite pod zk-server-3-0 karpenter.sh/do-not-disrupt=true cluster-autoscaler.kubernetes.io/safe-to-evict=false",
        ],
    ),
    obstacle(
        "pod/quarantined",
        REPLACE,
        &["label pod zk-server-3-0 server-"],
    ),
    obstacle("pod/copied", REPLACE, &["copy pod zk-server-3-0"]),
    obstacle(
        "pod/debug-copy",
        RESTORE,
        &[
            "copy pod zk-server-3-0",
            "label pod zk-server-3-0-copy name- app.kubernetes.io/instance-",
        ],
    ),
    obstacle(
        "pod/second-budget",
        RESTART_ONE,
        &["copy poddisruptionbudget zk"],
    )
    .undone_by(&["zk update zk --disruption-budget=true"]),
    harmless(
        "pod/no-budget",
        ANNOTATE,
        &["delete poddisruptionbudget zk"],
    ),
    harmless(
        "claim/copied",
        REPLACE,
        &["copy persistentvolumeclaim data-zk-server-3-0"],
    ),
    obstacle(
        "claim/deleted-beside-a-copy",
        RESTART_ONE,
        &[
            "copy persistentvolumeclaim data-zk-server-2-0",
            "delete persistentvolumeclaim data-zk-server-2-0 --wait=false",
        ],
    ),
    harmless(
        "claim/claimed-by-helm",
        REPLACE,
        &[
            "label --overwrite persistentvolumeclaim data-zk-server-3-0 app.kubernetes.io/managed-by=Helm",
        ],
    ),
    harmless(
        "claim/labelled-as-another-server",
        REPLACE,
        &[
            "label --overwrite persistentvolumeclaim data-zk-server-2-0 server=3",
            "label --overwrite persistentvolumeclaim data-zk-server-3-0 server=2",
        ],
    )
    .undone_by(&["label --overwrite persistentvolumeclaim data-zk-server-2-0 server=2"]),
    obstacle(
        "claim/owned-by-the-intent",
        RECREATE,
        &["own persistentvolumeclaim data-zk-server-3-0 configmap zk"],
    ),
    obstacle(
        "claim/copy-owned-by-a-statefulset",
        SHRINK,
        &[
            "copy persistentvolumeclaim data-zk-server-3-0",
            "own persistentvolumeclaim data-zk-server-3-0-copy statefulset zk-server-3",
        ],
    ),
    harmless(
        "claim/labelled-by-velero",
        COMPLETE,
        &[
            "label --overwrite persistentvolumeclaim data-zk-server-3-0 velero.io/restore-name=nightly",
        ],
    ),
    harmless(
        "service/copied",
        RECREATE,
        &[
            "copy service zk-peer-3",
            "copy service zk-client",
            "copy configmap zk",
        ],
    ),
    harmless(
        "service/client-deleted",
        ANNOTATE,
        &["delete service zk-client"],
    ),
    obstacle(
        "service/peer-deleted",
        REPLACE,
        &["delete service zk-peer-1"],
    ),
    obstacle(
        "service/only-ready-peers",
        RESTART_ONE,
        &[
            r#"patch service zk-peer-1 zk-peer-2 --type=merge -p '{"spec":{"publishNotReadyAddresses":false}}'"#,
        ],
    ),
    obstacle(
        "service/pinned-to-a-pod",
        RESTART_ONE,
        &[
            "label pod zk-server-3-0 track=stable",
            r#"patch service zk-peer-3 --type=merge -p '{"spec":{"selector":{"track":"stable"}}}'"#,
        ],
    ),
    harmless(
        "service/session-affinity",
        ANNOTATE,
        &[r#"patch service zk-client --type=merge -p '{"spec":{"sessionAffinity":"ClientIP"}}'"#],
    ),
    harmless(
        "secret/copied",
        ROTATE,
        &["copy secret zk-identity", "copy secret zk-client-tls"],
    ),
    harmless(
        "secret/annotated-for-reflector",
        ROTATE,
        &[
            "annotate --overwrite secret zk-client-tls reflector.v1.k8s.emberstack.com/reflection-allowed=true",
        ],
    ),
    obstacle(
        "secret/claimed-by-helm",
        COMPLETE,
        &["label --overwrite secret zk-identity app.kubernetes.io/managed-by=Helm"],
    ),
    obstacle(
        "secret/certificate-deleted",
        RESTART_ONE,
        &["delete secret zk-quorum-tls"],
    ),
];
