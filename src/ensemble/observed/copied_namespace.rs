//! The objects in a restored copy of a namespace that still name the original.

use crate::ensemble::EnsembleName;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::suggestion::command;
use crate::text::Text;

#[derive(Clone, Debug)]
pub(crate) enum Leftover {
    /// The output of `connection-string`, as `KIND/NAME`. There is no patch for addresses that
    /// name no namespace.
    Connection {
        object: String,
        patch: Option<String>,
    },
    /// The backup schedule, with the arguments of `backup NAME`.
    Schedule(Vec<String>),
    /// The CronJob of the chart.
    DailyApply,
    /// The alerts and the dashboard, with the user's labels.
    Monitoring(Labels),
    /// A request failed, such as `list secrets`.
    Unknown(&'static str),
}

/// Returns the line that gives a copied schedule to `namespace`. The backups get a folder of their
/// own in a bucket, so that nobody takes one for the original's.
pub(crate) fn reschedule(
    name: &EnsembleName,
    flags: &[String],
    original: &str,
    namespace: &str,
) -> Text {
    let flags = flags.iter().map(|it| {
        if it.starts_with("--to=s3://") {
            format!("{}/{namespace}/", it.trim_end_matches('/'))
        } else {
            it.clone()
        }
    });
    let schedule = command!("kubectl zk backup {}", name).args(flags);
    let binding = format!("{0}:serviceaccount:{original}:{0}", name.backup_job());
    let unbind = command!("kubectl delete rolebinding {} --ignore-not-found", binding);
    Text::join(
        [schedule, unbind].map(|it| it.in_namespace(namespace)),
        " && ",
    )
}
