//! The newest data on the disks of stopped servers. A copy of each stays in a folder. Must not know what becomes of it.

use std::collections::BTreeSet;
use std::path::Path;

use jiff::Timestamp;
use tempfile::NamedTempFile;

use crate::engine::archive::folder::Files;
use crate::engine::archive::given::Given;
use crate::engine::archive::no_backup::NoBackup;
use crate::ensemble::ServerId;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file::unwritten;
use crate::verbs::restore::fill::Fill;
use crate::verbs::restore::whole::Unpacked;

/// What a server has.
pub(super) struct Survivor {
    id: ServerId,
    pub(super) epoch: u32,
    pub(super) data: Unpacked,
}

/// By epoch and then by transaction, as an election decides (ZooKeeper: `FastLeaderElection.totalOrderPredicate`).
pub(super) async fn newest(
    fill: &Fill<'_>,
    ids: &BTreeSet<ServerId>,
    folder: &Path,
) -> Result<Survivor, Error> {
    let uuid = fill.context.cluster.uuid(&fill.ensemble.name).await?;
    let (mut newest, mut incomplete) = (None, None);
    for &id in ids {
        let one = survivor(fill, id, &uuid, folder).await?;
        let lacking = one.as_ref().filter(|it| !it.data.manifest.is_good());
        incomplete = incomplete.max(lacking.map(|it| (it.epoch, it.id)));
        let both = one.into_iter().chain(newest);
        newest = both.max_by_key(|it| (it.epoch, it.data.exact.zxid));
    }
    let newest =
        newest.ok_or_else(|| Error::new(Kind::Refused, "no disk that is left has any data"))?;
    // How far it had come in its epoch is not known.
    if let Some((_, id)) = incomplete.filter(|(epoch, _)| newest.epoch <= *epoch) {
        let text = format!(
            "server {id} may have had the newest data, but its logs are missing or damaged"
        );
        let give_up = format!("or keep its copy, and give it up: add --lost {id}");
        return Err(by_hand(fill, &text).hint(give_up));
    }
    fill.context.ui.status(&format!(
        "the ensemble continues with the data of server {}",
        newest.id
    ));
    Ok(newest)
}

/// Only the owner can say which data is right.
pub(super) fn by_hand(fill: &Fill<'_>, why: &str) -> Error {
    let restore = fill.context.in_namespace(&format!(
        "kubectl zk restore {} --from FILE",
        fill.ensemble.name
    ));
    Error::new(Kind::Refused, why).hint(format!(
        "choose one of the copies, or a backup, yourself: {restore}"
    ))
}

/// None of an empty disk.
async fn survivor(
    fill: &Fill<'_>,
    id: ServerId,
    uuid: &str,
    folder: &Path,
) -> Result<Option<Survivor>, Error> {
    let (ui, time) = (fill.context.ui, Timestamp::now().strftime("%Y%m%d-%H%M%S"));
    let path = folder.join(format!(
        "{}-{time}.tgz",
        fill.ensemble.name.stateful_set(id)
    ));
    let mut copy = NamedTempFile::new_in(folder).map_err(|why| unwritten(&path, why))?;
    fill.read(id, uuid, copy.as_file_mut()).await?;
    let epoch = copy
        .reopen()
        .map_err(NoBackup::Io)
        .and_then(|it| Files::archive(it)?.epoch());
    let unread = |why| {
        Error::new(
            Kind::Cluster,
            format!("cannot read the data of server {id}"),
        )
        .caused_by(why)
    };
    let Some(epoch) = epoch.map_err(unread)? else {
        ui.status(&format!("server {id} has no data"));
        return Ok(None);
    };
    copy.persist(&path)
        .map_err(|why| unwritten(&path, why.error))?;
    // What may be incomplete is judged when all are read.
    let data = Unpacked::new(ui, &Given::at(&path), true).map_err(|error| {
        error.hint(format!(
            "only if the data of server {id} is damaged, keep that copy, and add --lost {id}"
        ))
    })?;
    let epoch = epoch.max(u32::try_from(data.exact.zxid >> 32).unwrap_or(0));
    let (zxid, nodes) = (&data.manifest.zxid, data.manifest.nodes);
    ui.status(&format!(
        "server {id} is at epoch {epoch}, transaction {zxid}, with {nodes} nodes; a copy is in {}",
        path.display()
    ));
    Ok(Some(Survivor { id, epoch, data }))
}
