//! The settings of the servers: their number, image, disks, resources and configuration.
//! Each entry defines a flag, such as `--memory` or `--config KEY=VALUE` and `KEY-`, with its help
//! text, its parser and the code that stores its value.

use serde_json::json;

use crate::ensemble::intent::Ensemble;
use crate::ensemble::intent::PullPolicy;
use crate::ensemble::intent::Storage;
use crate::ensemble::intent::jvm_flags;
use crate::ensemble::intent::quantity::Quantity;
use crate::ensemble::intent::roles::MAX_OBSERVERS;
use crate::ensemble::intent::setting;
use crate::ensemble::intent::voter_count::Size;
use crate::ensemble::notation::Name;
use crate::ensemble::settings::definition::Effect;
use crate::ensemble::settings::definition::Effect::Disrupts;
use crate::ensemble::settings::definition::Flag;
use crate::ensemble::settings::definition::JVM;
use crate::ensemble::settings::definition::Kind;
use crate::ensemble::settings::definition::POD;
use crate::ensemble::settings::definition::PodPart;
use crate::ensemble::settings::definition::Reset;
use crate::ensemble::settings::definition::SERVER;
use crate::ensemble::settings::definition::Secrecy;
use crate::ensemble::settings::definition::Setting;
use crate::ensemble::settings::parser::BOOLEAN;
use crate::ensemble::settings::parser::Choice;
use crate::ensemble::settings::parser::Confidential;
use crate::ensemble::settings::parser::Dependent;
use crate::ensemble::settings::parser::List;
use crate::ensemble::settings::parser::One;
use crate::ensemble::settings::quantity;
use crate::ensemble::settings::servers::CONFIG;
use crate::ensemble::settings::servers::CPU;
use crate::ensemble::settings::servers::CPU_LIMIT;
use crate::ensemble::settings::servers::DEFAULT_IMAGE;
use crate::ensemble::settings::servers::DELETION_PROTECTION;
use crate::ensemble::settings::servers::EPHEMERAL;
use crate::ensemble::settings::servers::HEAP;
use crate::ensemble::settings::servers::IMAGE;
use crate::ensemble::settings::servers::JVM_FLAGS;
use crate::ensemble::settings::servers::LOG_LEVEL;
use crate::ensemble::settings::servers::MEMORY;
use crate::ensemble::settings::servers::OBSERVERS;
use crate::ensemble::settings::servers::REPLICAS;
use crate::ensemble::settings::servers::STORAGE;
use crate::ensemble::settings::servers::STORAGE_CLASS;
use crate::ensemble::settings::servers::default_memory;
use crate::ensemble::settings::values;
use crate::text::Text;
use crate::text::ToText as _;
use crate::text::text;

pub(super) const SETTINGS: &[Setting] = &[
    Setting {
        name: REPLICAS,
        kind: Kind::Integer,
        flag: Flag::new(
            SERVER,
            "N",
            "Number of voting servers, 1 to 9, preferably odd",
        )
        .allowing_hyphen()
        .for_creation(),
        parser: &One(voters, |it, size| it.replicas = size),
        default: Some("3"),
        value: |it| json!(it.replicas),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: of_size,
        controls: &[],
    },
    Setting {
        name: OBSERVERS,
        kind: Kind::Integer,
        flag: Flag::new(SERVER, "K", "Number of additional, non-voting servers").for_creation(),
        parser: &One(observers, |it, count| it.observers = count),
        default: Some("0"),
        value: |it| json!(it.observers),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: of_size,
        controls: &[],
    },
    Setting {
        name: IMAGE,
        kind: Kind::Text,
        flag: Flag::new(
            SERVER,
            "IMAGE",
            "Container image: the official `zookeeper` or a compatible one",
        ),
        parser: &One(|text| Ok(text.to_owned()), |it, image| it.image = image),
        default: Some(DEFAULT_IMAGE),
        value: |it| json!(it.image),
        reset: Reset::To("The plugin's default", |it| it.image = DEFAULT_IMAGE.into()),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::Image],
    },
    Setting {
        name: Name::of("image-pull-policy"),
        kind: Kind::Text,
        flag: Flag::new(POD, "POLICY", "Image pull policy"),
        parser: &Choice(
            &[
                ("Always", "At every start", PullPolicy::Always),
                (
                    "IfNotPresent",
                    "If it is not on the node",
                    PullPolicy::IfNotPresent,
                ),
                ("Never", "Never", PullPolicy::Never),
            ],
            |it, policy| it.image_pull_policy = Some(policy),
        ),
        default: Some("chosen by Kubernetes"),
        value: |it| json!(it.image_pull_policy),
        reset: Reset::To("Kubernetes' default", |it| it.image_pull_policy = None),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::PullPolicy],
    },
    Setting {
        name: Name::plural("image-pull-secret"),
        kind: Kind::List,
        flag: Flag::new(POD, "NAME", "Image pull Secret"),
        parser: &List(values::object_name, |it, all| it.image_pull_secrets = all),
        default: None,
        value: |it| json!(it.image_pull_secrets),
        reset: Reset::To("None", |it| it.image_pull_secrets.clear()),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::PullSecrets],
    },
    Setting {
        name: STORAGE,
        kind: Kind::Text,
        flag: Flag::new(SERVER, "SIZE", "Size of each server's disk").allowing_hyphen(),
        parser: &Dependent(quantity::storage, set_disk_size),
        default: Some("8Gi"),
        value: |it| json!(it.disk_size()),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::ClaimSize],
    },
    Setting {
        name: STORAGE_CLASS,
        kind: Kind::Text,
        flag: Flag::new(SERVER, "NAME", "StorageClass of the disks").for_creation(),
        parser: &Dependent(values::object_name, set_storage_class),
        default: Some("the cluster's default"),
        value: |it| json!(it.named_storage_class()),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::ClaimClass],
    },
    Setting {
        name: EPHEMERAL,
        kind: Kind::Boolean,
        flag: Flag {
            value_name: None,
            conflicts: &[STORAGE, STORAGE_CLASS],
            ..Flag::new(
                SERVER,
                "",
                "Use no persistent disks; the data is lost with the pods",
            )
            .for_creation()
        },
        parser: &Choice(&[("true", "", ())], |it, ()| {
            it.storage = Storage::Ephemeral;
        }),
        default: None,
        value: |it| json!(it.is_ephemeral()),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: DELETION_PROTECTION,
        kind: Kind::Boolean,
        flag: Flag::new(SERVER, "BOOL", "Make `delete` refuse").alone_means("true"),
        parser: &Choice(BOOLEAN, |it, is_on| it.deletion_protection = is_on),
        default: Some("false"),
        value: |it| json!(it.deletion_protection.then_some(true)),
        reset: Reset::Unsupported,
        secrecy: Secrecy::Public,
        // A repeated `apply` must not remove a protection that a person has added.
        effect: |_, new| Disrupts.when(!new.deletion_protection),
        controls: &[],
    },
    Setting {
        name: CPU,
        kind: Kind::Text,
        flag: Flag::new(SERVER, "CPU", "CPU request of each server, or 0 for none")
            .allowing_hyphen(),
        parser: &One(quantity::cpu_request, |it, request| {
            it.set_cpu_request(Some(request).filter(|it| 0 < it.millis()));
        }),
        default: Some("250m"),
        value: |it| match (&it.cpu, &it.defaults.cpu) {
            (None, None) => json!("0"),
            (stated, _) => json!(stated),
        },
        reset: Reset::To("None", |it| it.set_cpu_request(None)),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::CpuRequest],
    },
    Setting {
        name: CPU_LIMIT,
        kind: Kind::Text,
        flag: Flag::new(POD, "CPU", "CPU limit of each server").allowing_hyphen(),
        parser: &One(quantity::cpu, |it, limit| it.cpu_limit = Some(limit)),
        default: None,
        value: |it| json!(it.cpu_limit),
        reset: Reset::To("None", |it| it.cpu_limit = None),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::CpuLimit],
    },
    Setting {
        name: MEMORY,
        kind: Kind::Text,
        flag: Flag::new(SERVER, "SIZE", "Memory request and limit of each server")
            .allowing_hyphen(),
        parser: &One(quantity::memory, |it, size| it.memory = size),
        default: Some("1Gi"),
        value: |it| json!(it.memory),
        reset: Reset::To("1Gi", |it| it.memory = default_memory()),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[PodPart::Memory],
    },
    Setting {
        name: HEAP,
        kind: Kind::Text,
        flag: Flag::new(JVM, "SIZE", "JVM heap size").allowing_hyphen(),
        parser: &One(quantity::memory, |it, size| it.heap = Some(size)),
        default: Some("60 % of the memory"),
        value: |it| json!(it.heap),
        reset: Reset::To("60 % of the memory", |it| it.heap = None),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: JVM_FLAGS,
        kind: Kind::Text,
        flag: Flag::new(JVM, "FLAGS", "Additional flags for the server's JVM").allowing_hyphen(),
        parser: &Confidential(store_jvm_flags),
        default: None,
        value: |it| json!(it.jvm_flags),
        reset: Reset::To("None", |it| it.jvm_flags.clear()),
        secrecy: Secrecy::Confidential("/jvmFlags"),
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: LOG_LEVEL,
        kind: Kind::Text,
        flag: Flag::new(
            POD,
            "LEVEL",
            "Log level of the servers: error, warn, info or debug",
        ),
        parser: &One(
            |text| values::one_of(&["error", "warn", "info", "debug"], text),
            |it, level| it.log_level = Some(level).filter(|it| it != "info"),
        ),
        default: Some("info"),
        value: |it| json!(it.log_level),
        reset: Reset::To("info", |it| it.log_level = None),
        secrecy: Secrecy::Public,
        effect: |_, _| Disrupts,
        controls: &[],
    },
    Setting {
        name: CONFIG,
        kind: Kind::Map,
        flag: Flag::new(SERVER, "KEY=VALUE", "Setting for zoo.cfg"),
        parser: &Confidential(store_config),
        default: None,
        value: |it| json!(it.config),
        reset: Reset::To("The plugin's defaults", |it| it.config.clear()),
        secrecy: Secrecy::Confidential("/config"),
        effect: |_, _| Disrupts,
        controls: &[],
    },
];

fn voters(text: &str) -> Result<Size, String> {
    text.parse::<Size>().map_err(|why| why.to_string())
}

fn observers(text: &str) -> Result<u8, String> {
    let count = text.parse().ok().filter(|it| *it <= MAX_OBSERVERS);
    count.ok_or_else(|| format!("expected a number from 0 to {MAX_OBSERVERS}"))
}

fn set_disk_size(ensemble: &mut Ensemble, sizes: Vec<Quantity>) -> Result<(), Text> {
    for wanted in sizes {
        let Storage::Claim { size, .. } = &mut ensemble.storage else {
            return Err(no_disk(STORAGE, "size"));
        };
        *size = wanted;
    }
    Ok(())
}

pub(crate) fn set_storage_class(ensemble: &mut Ensemble, classes: Vec<String>) -> Result<(), Text> {
    for wanted in classes {
        let Storage::Claim { class, .. } = &mut ensemble.storage else {
            return Err(no_disk(STORAGE_CLASS, "class"));
        };
        *class = Some(wanted);
    }
    Ok(())
}

fn no_disk(name: Name, property: &str) -> Text {
    text!(
        "{} sets the {property} of a disk, but this ensemble keeps its data in its pods",
        name
    )
}

fn store_jvm_flags(ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
    for flags in texts {
        jvm_flags::check(flags)?;
        setting::check_jvm_flags(flags).map_err(|why| why.to_text())?;
        ensemble.jvm_flags.clone_from(flags);
    }
    Ok(())
}

/// Applies `KEY=VALUE` and `KEY-`.
fn store_config(ensemble: &mut Ensemble, texts: &[String]) -> Result<(), Text> {
    let lines = texts.iter().map(String::as_str);
    let set = lines.clone().filter(|it| values::removed_key(it).is_none());
    for (key, value) in set.clone().filter_map(|it| it.split_once('=')) {
        setting::check_characters(key.trim(), value)?;
    }
    let entries = setting::parse(set).map_err(|why| why.to_text())?;
    ensemble.config.extend(entries);
    for key in lines.filter_map(values::removed_key) {
        ensemble.config.remove(key);
    }
    Ok(())
}

/// Both numbers are judged together, because a server may change from one role to the other.
fn of_size(old: &Ensemble, new: &Ensemble) -> Effect {
    Disrupts.when(new.replicas < old.replicas || new.observers < old.observers)
}
