//! Reads from the servers' logs what `restore --transactions` undoes, and the tree before it.

use std::collections::HashSet;
use std::time::Duration;

use jiff::Timestamp;

use crate::archive::archive_writer::Backup;
use crate::archive::capture::BackupCapture;
use crate::archive::server_logs::READ_LOGS_NEEDS;
use crate::archive::server_logs::ServerLogs;
use crate::archive::server_logs::Start;
use crate::archive::server_logs::unavailable;
use crate::engine::Context;
use crate::ensemble::EnsembleName;
use crate::ensemble::moment::Moment;
use crate::ensemble::moment::RequestedMoment;
use crate::ensemble::moment::TransactionRange;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::zookeeper::snapshot::undo::LaterWrites;
use crate::zookeeper::snapshot::undo::LoggedOp;
use crate::zookeeper::snapshot::undo::ops_below;

/// Returns the operations of these transactions in the subtree at `root`, and the later
/// writes to their znodes.
pub(super) async fn read(
    context: &Context<'_>,
    name: &EnsembleName,
    root: &str,
    range: TransactionRange,
) -> Result<(Vec<LoggedOp>, LaterWrites), Error> {
    let (seen, servers) = Box::pin(ServerLogs::find(context, name)).await?;
    let mut has_logs = false;
    for server in servers {
        let read = server.read(context, Start::NewestLog, |timeline| {
            timeline.reach(Moment::Transaction(range.first))?;
            let (mut ops, mut ends) = (Vec::new(), [false; 2]);
            let (mut paths, mut later) = (HashSet::new(), LaterWrites::default());
            timeline.visit(&timeline.sequence(None)?, |it| {
                ends = [
                    ends[0] || it.zxid == range.first,
                    ends[1] || it.zxid == range.last,
                ];
                if (range.first..=range.last).contains(&it.zxid) {
                    ops.extend(ops_below(root, it).inspect(|it| _ = paths.insert(it.1.clone())));
                } else if range.last < it.zxid {
                    ops_below(root, it)
                        .filter(|it| paths.contains(&it.1))
                        .for_each(|op| later.add(it.zxid, op));
                }
            })?;
            Ok((ends == [true; 2]).then_some((ops, later)))
        });
        match read.await? {
            Some(Some(found)) => return Ok(found),
            read => has_logs |= read.is_some(),
        }
    }
    if !has_logs {
        return Err(unavailable(&seen, "no server has usable logs"));
    }
    let history = command!("kubectl zk znode history {}", name).purpose("to see the logged ones");
    let text = format!("no server of ensemble {name} has all of the transactions {range}");
    Err(Error::new(Kind::NotFound, text).hint(history))
}

pub(super) async fn tree_before(
    context: &Context<'_>,
    name: &EnsembleName,
    range: TransactionRange,
    timeout: Duration,
) -> Result<Backup, Error> {
    let capture = BackupCapture {
        context,
        name,
        needs: READ_LOGS_NEEDS,
        with_settings: true,
        folder: &std::env::temp_dir(),
        now: Timestamp::now(),
    };
    let moment = RequestedMoment::Absolute(Moment::Transaction(range.first));
    Box::pin(capture.copy_before(moment, None, timeout))
        .await
        .map_err(|mut error| {
            if error.kind == Kind::Refused {
                error.hints =
                    vec!["to take the earlier znodes from a backup, add --from FILE".into()];
            }
            error
        })
}
