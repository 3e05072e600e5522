//! The settings of the pods: scheduling, user, labels, annotations and the pod template.
//! Each entry defines a flag, such as `--node-selector`, with its help text and its parser.

use serde_json::json;

use crate::ensemble::intent::placement::AntiAffinity;
use crate::ensemble::intent::placement::Placement;
use crate::ensemble::intent::placement::Toleration;
use crate::ensemble::intent::pod_template::PodTemplate;
use crate::ensemble::notation::Name;
use crate::ensemble::settings::definition::Effect::Disrupts;
use crate::ensemble::settings::definition::Effect::Harmless;
use crate::ensemble::settings::definition::Flag;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::METADATA;
use crate::ensemble::settings::definition::POD;
use crate::ensemble::settings::definition::PodPart;
use crate::ensemble::settings::definition::Reset;
use crate::ensemble::settings::definition::SCHEDULING;
use crate::ensemble::settings::definition::Secrecy;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::parser::BOOLEAN;
use crate::ensemble::settings::parser::Choice;
use crate::ensemble::settings::parser::Edits;
use crate::ensemble::settings::parser::FromFile;
use crate::ensemble::settings::parser::List;
use crate::ensemble::settings::parser::One;
use crate::ensemble::settings::pods::ANTI_AFFINITY;
use crate::ensemble::settings::pods::DEFAULT_SHUTDOWN_DELAY;
use crate::ensemble::settings::pods::DISRUPTION_BUDGET;
use crate::ensemble::settings::pods::POD_TEMPLATE;
use crate::ensemble::settings::pods::RUN_AS_USER;
use crate::ensemble::settings::pods::SHUTDOWN_DELAY;
use crate::ensemble::settings::pods::TOPOLOGY_KEYS;
use crate::ensemble::settings::values;

pub(super) const SETTINGS: &[Setting] = &[
    Setting {
        name: ANTI_AFFINITY,
        kind: Kind::Text,
        flag: Flag::new(SCHEDULING, "RULE", "Pod anti-affinity between the servers"),
        parser: &Choice(
            &[
                (
                    "preferred",
                    "Place servers apart if possible",
                    AntiAffinity::Preferred,
                ),
                (
                    "required",
                    "Servers that cannot be placed apart do not start",
                    AntiAffinity::Required,
                ),
                ("none", "No anti-affinity", AntiAffinity::None),
            ],
            |it, rule| it.placement.anti_affinity = rule,
        ),
        default: Some("preferred"),
        value: |it| json!(it.placement.anti_affinity),
        reset: Reset::To("Preferred", |it| {
            it.placement.anti_affinity = AntiAffinity::default();
        }),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::AntiAffinity],
    },
    Setting {
        name: TOPOLOGY_KEYS,
        kind: Kind::List,
        flag: Flag::new(SCHEDULING, "LABEL", "Topology key for the anti-affinity"),
        parser: &List(values::label_key, |it, all| {
            it.placement.topology_keys = all;
        }),
        default: Some("host and zone"),
        value: |it| json!(it.placement.topology_keys),
        reset: Reset::To("Host and zone", |it| {
            it.placement.topology_keys = Placement::default().topology_keys;
        }),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: Name::of("topology-spread"),
        kind: Kind::Text,
        flag: Flag::new(
            SCHEDULING,
            "LABEL",
            "Topology key for spreading the servers evenly",
        ),
        parser: &One(values::label_key, |it, key| {
            it.placement.topology_spread = Some(key);
        }),
        default: None,
        value: |it| json!(it.placement.topology_spread),
        reset: Reset::To("None", |it| it.placement.topology_spread = None),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::TopologySpread],
    },
    Setting {
        name: Name::of("node-selector"),
        kind: Kind::Map,
        flag: Flag::new(
            SCHEDULING,
            "KEY=VALUE",
            "Label that a node must have, KEY=VALUE",
        ),
        parser: &Edits(values::label, |it| &mut it.placement.node_selector),
        default: None,
        value: |it| json!(it.placement.node_selector),
        reset: Reset::To("None", |it| it.placement.node_selector.clear()),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::NodeSelector],
    },
    Setting {
        name: Name::plural("toleration"),
        kind: Kind::List,
        flag: Flag::new(
            SCHEDULING,
            "TAINT",
            "Taint to tolerate: KEY, KEY=VALUE, KEY:EFFECT, KEY=VALUE:EFFECT, * or *:EFFECT",
        ),
        parser: &List(values::toleration, |it, all| it.placement.tolerations = all),
        default: None,
        value: |it| it.placement.tolerations.iter().map(toleration).collect(),
        reset: Reset::To("None", |it| it.placement.tolerations.clear()),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::Tolerations],
    },
    Setting {
        name: Name::of("priority-class"),
        kind: Kind::Text,
        flag: Flag::new(SCHEDULING, "NAME", "PriorityClass of the pods"),
        parser: &One(values::object_name, |it, name| {
            it.placement.priority_class = Some(name);
        }),
        default: None,
        value: |it| json!(it.placement.priority_class),
        reset: Reset::To("None", |it| it.placement.priority_class = None),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::PriorityClass],
    },
    Setting {
        name: DISRUPTION_BUDGET,
        kind: Kind::Boolean,
        flag: Flag::new(
            SCHEDULING,
            "BOOL",
            "Create a PodDisruptionBudget; turn it off if another one selects the pods",
        )
        .alone_means("true"),
        parser: &Choice(BOOLEAN, |it, is_on| it.disruption_budget_disabled = !is_on),
        default: Some("true"),
        value: |it| json!(!it.disruption_budget_disabled),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        // A second budget blocks all evictions, and without one a drain can end the quorum.
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: RUN_AS_USER,
        kind: Kind::Text,
        flag: Flag::new(
            POD,
            "UID|none",
            "User and group that own the data, or none to let the cluster choose",
        )
        .allowing_hyphen()
        .for_creation(),
        parser: &One(values::user, |it, user| it.placement.run_as_user = user),
        default: Some("none on OpenShift, 1000 elsewhere"),
        value: |it| match it.placement.run_as_user {
            Some(user) => json!(user.to_string()),
            None => json!("none"),
        },
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: SHUTDOWN_DELAY,
        kind: Kind::Text,
        flag: Flag::new(
            POD,
            "DURATION",
            "Time that a terminating pod keeps refusing connections, so that kube-proxy can \
             catch up",
        )
        .allowing_hyphen(),
        parser: &One(values::shutdown_delay, |it, seconds| {
            it.shutdown_delay_seconds = Some(seconds);
        }),
        default: Some("5s"),
        value: |it| json!(it.shutdown_delay_seconds.map(|it| format!("{it}s"))),
        reset: Reset::To("5s", |it| {
            it.shutdown_delay_seconds = Some(DEFAULT_SHUTDOWN_DELAY);
        }),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: Name::plural("label"),
        kind: Kind::Map,
        flag: Flag::new(
            METADATA,
            "KEY=VALUE",
            "Label of all objects except the pods, KEY=VALUE",
        ),
        parser: &Edits(values::label, |it| &mut it.labels),
        default: None,
        value: |it| json!(it.labels),
        reset: Reset::To("None", |it| it.labels.clear()),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: Name::plural("annotation"),
        kind: Kind::Map,
        flag: Flag::new(
            METADATA,
            "KEY=VALUE",
            "Annotation of all objects except the pods, KEY=VALUE",
        ),
        parser: &Edits(values::annotation, |it| &mut it.annotations),
        default: None,
        value: |it| json!(it.annotations),
        reset: Reset::To("None", |it| it.annotations.clear()),
        secrecy: Secrecy::Confidential("/annotations"),
        effect: |_, _| Harmless,
        controls: &[],
    },
    Setting {
        name: Name::plural("pod-label"),
        kind: Kind::Map,
        flag: Flag::new(METADATA, "KEY=VALUE", "Label of the pods, KEY=VALUE"),
        parser: &Edits(values::label, |it| &mut it.pod_labels),
        default: None,
        value: |it| json!(it.pod_labels),
        reset: Reset::To("None", |it| it.pod_labels.clear()),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::Labels],
    },
    Setting {
        name: Name::plural("pod-annotation"),
        kind: Kind::Map,
        flag: Flag::new(METADATA, "KEY=VALUE", "Annotation of the pods, KEY=VALUE"),
        parser: &Edits(values::key_value, |it| &mut it.pod_annotations),
        default: None,
        value: |it| json!(it.pod_annotations),
        reset: Reset::To("None", |it| it.pod_annotations.clear()),
        secrecy: Secrecy::Confidential("/podAnnotations"),
        effect: |_, _| Disrupts,
        controls: &[PodPart::Annotations],
    },
    // The account is stored, shown and judged as a part of the pod template.
    Setting {
        name: Name::of("service-account"),
        kind: Kind::Text,
        flag: Flag::new(
            POD,
            "NAME",
            "ServiceAccount of the pods; stored in the pod template",
        ),
        parser: &One(values::object_name, |it, name| {
            let template = it.pod_template.as_ref();
            it.pod_template = Some(PodTemplate::with_service_account(template, &name));
        }),
        default: None,
        value: |_| json!(null),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::ServiceAccount],
    },
    Setting {
        name: POD_TEMPLATE,
        kind: Kind::Object,
        flag: Flag::new(
            POD,
            "FILE",
            "File with a partial Kubernetes pod template to add to the pods, or - for standard \
             input",
        ),
        parser: &FromFile,
        default: None,
        value: |it| json!(it.pod_template),
        reset: Reset::To("None", |it| it.pod_template = None),
        secrecy: Secrecy::Confidential("/podTemplate"),
        effect: |_, _| Disrupts,
        controls: &[PodPart::NodeSelector, PodPart::Additions],
    },
];

fn toleration(Toleration { key, value, effect }: &Toleration) -> String {
    let mut text = key.as_deref().unwrap_or("*").to_owned();
    text.extend(value.iter().flat_map(|it| ["=", it]));
    text.extend(effect.iter().flat_map(|it| [":", it]));
    text
}
