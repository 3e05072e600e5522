//! Selects the newest data from the disks of stopped servers for `repair --quorum`, and saves a
//! local copy of each disk. It words the errors that leave the choice to the user (`--lost`).

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::path::Path;
use std::path::PathBuf;

use jiff::Timestamp;

use crate::archive::format_detection::Format;
use crate::archive::incomplete_data::Flaw;
use crate::archive::input_source::BackupSource;
use crate::archive::read_error::ReadError;
use crate::archive::reader::Dataset;
use crate::backup::cluster::in_place_objects::RestoreObjects;
use crate::backup::plan::disk_comparison_doubts;
use crate::backup::plan::disk_comparison_doubts::DiskState;
use crate::backup::plan::disk_comparison_doubts::Logs;
use crate::backup::workflow::restore::helper_pod::DiskHelper;
use crate::backup::workflow::restore::prepared_snapshot::PreparedSnapshot;
use crate::backup::workflow::restore::settings_for_data;
use crate::cluster::change::disk_annotations;
use crate::engine::private_file;
use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::DisksRead;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument::write_error;
use crate::health::danger::Severity;
use crate::manifest::restore_pods_and_claims;
use crate::text::text;

/// The data read from one server's disk.
pub(super) struct Survivor {
    id: ServerId,
    pub(super) epoch: u32,
    pub(super) data: PreparedSnapshot,
    copy: PathBuf,
}

enum Disk {
    Empty,
    Unreadable(Error),
    Data(Box<Survivor>),
}

impl Survivor {
    fn state(&self) -> DiskState {
        let zxid = self.data.summary.zxid;
        // A restored server has no log before its first client. A restore raises the epoch far beyond that of its data.
        let is_restored =
            (zxid >> 32) + restore_pods_and_claims::EPOCH_MARGIN <= i64::from(self.epoch);
        let logs = match &self.data.summary.diagnosis.flaws[..] {
            [] => Logs::Complete,
            [Flaw::NoLog] if is_restored => Logs::Plausible,
            flaws if 0 < zxid && flaws.iter().all(Flaw::follows_from_crash) => Logs::Plausible,
            _ => Logs::Damaged,
        };
        DiskState {
            id: self.id,
            epoch: self.epoch,
            zxid,
            logs,
        }
    }
}

/// Returns the newest data by epoch and then zxid, as an election would (ZooKeeper:
/// `FastLeaderElection.totalOrderPredicate`).
pub(super) async fn newest_survivor(
    helper: &DiskHelper<'_>,
    found: &RestoreObjects,
    ids: &BTreeSet<ServerId>,
    folder: &Path,
) -> Result<Survivor, Error> {
    let uuid = disk_annotations::uuid(helper.context.cluster, &helper.ensemble.name).await?;
    let mut states: Vec<DiskState> = Vec::new();
    let mut newest: Option<Survivor> = None;
    let (mut unreadable, mut copies) = (BTreeMap::new(), BTreeMap::new());
    for &id in ids {
        match read_disk(helper, id, &uuid, folder).await? {
            Disk::Empty => helper
                .context
                .ui
                .status(&format!("server {id} has no data")),
            Disk::Unreadable(error) => drop(unreadable.insert(id, error)),
            Disk::Data(survivor) => {
                states.push(survivor.state());
                copies.insert(id, survivor.copy.display().to_string());
                newest = [*survivor]
                    .into_iter()
                    .chain(newest)
                    .max_by_key(|it| (it.epoch, it.data.summary.zxid));
            }
        }
    }
    // Giving up a disk deletes it, so that is offered only if another disk has complete data.
    let give_up = async |mut error: Error, mut dispensable: BTreeSet<ServerId>| {
        let is_other = |it: &DiskState| !dispensable.contains(&it.id) && it.logs == Logs::Complete;
        if !states.iter().any(is_other) {
            dispensable.clear();
        }
        if !dispensable.is_empty() {
            let flags = dispensable
                .iter()
                .map(|id| format!("--lost {id}"))
                .collect::<Vec<_>>();
            error = error.hint(format!(
                "or keep its copy, and continue with another server's data: add {}",
                flags.join(" ")
            ));
        }
        let copies = copies.clone();
        helper
            .give_up(
                error,
                DisksRead {
                    copies,
                    dispensable,
                },
            )
            .await
    };
    let damaged = unreadable.keys().copied().collect();
    if let Some((_, error)) = unreadable.pop_first() {
        let ui = helper.context.ui;
        for other in unreadable.values() {
            ui.warning(&ui.word(other));
        }
        return Err(give_up(error, damaged).await);
    }
    let Some(newest) = newest else {
        let error = Error::new(Kind::Refused, "no disk that is left has any data");
        return Err(give_up(error, BTreeSet::new()).await);
    };
    if let Some(id) = disk_comparison_doubts::in_doubt(&newest.state(), &states) {
        let text = format!(
            "server {id} may have had the newest data, but its logs are missing or damaged"
        );
        let partial = "for a copy that may lack data, restore needs --allow-inexact";
        let error = manual_choice_error(&helper.ensemble.name, &text);
        return Err(give_up(error.hint(partial), [id].into()).await);
    }
    if !helper.ensemble.roles().contains_key(&newest.id) && found.is_marked_as_non_voter(newest.id)
    {
        let text = format!(
            "the newest data is that of server {}, which a scale has removed, so a backup may be newer",
            newest.id
        );
        let error = manual_choice_error(&helper.ensemble.name, &text);
        return Err(give_up(error, BTreeSet::new()).await);
    }
    let (context, profile) = (helper.context, &newest.data.profile);
    require_settings(helper, &newest)?;
    settings_for_data::warn_of_applications(context.ui, profile);
    helper.context.ui.status(&format!(
        "the ensemble continues with the data of server {}",
        newest.id
    ));
    Ok(newest)
}

/// Refuses data with which the ensemble's servers could not start.
fn require_settings(helper: &DiskHelper<'_>, newest: &Survivor) -> Result<(), Error> {
    let (context, profile) = (helper.context, &newest.data.profile);
    settings_for_data::require_settings(context, profile, helper.ensemble, Severity::Fatal).map_err(
        |error| {
            let create = command!("kubectl zk create NAME --from {}", newest.copy.display())
                .arg_if(newest.state().logs != Logs::Complete, "--allow-inexact")
                .purpose("a new ensemble gets the default settings, and those that the data needs");
            // `update` is refused while the repair is unfinished.
            let undo = command!("kubectl zk restore {} --undo", helper.ensemble.name);
            let update = text!(
                "to keep this ensemble, run {}, which may report that the servers crash, and \
                 then: {}",
                undo,
                settings_for_data::update_command(profile, helper.ensemble)
            );
            Error {
                hints: vec![create.into(), update],
                ..error
            }
        },
    )
}

/// Builds the error for a repair whose disk with the newest data has disappeared.
pub(super) fn stale_disks_error(name: &EnsembleName) -> Error {
    manual_choice_error(name, "the other disks may have older data")
}

/// Builds the error for cases in which only the user can decide which data is correct.
fn manual_choice_error(name: &EnsembleName, why: &str) -> Error {
    let restore = command!("kubectl zk restore {} --from FILE", name);
    Error::new(Kind::Refused, why).hint(text!(
        "choose one of the copies, or a backup, yourself: {}",
        restore
    ))
}

/// Copies a disk into `folder`, and reads the copy.
async fn read_disk(
    helper: &DiskHelper<'_>,
    id: ServerId,
    uuid: &str,
    folder: &Path,
) -> Result<Disk, Error> {
    let (ui, time) = (
        helper.context.ui,
        Timestamp::now().strftime("%Y%m%d-%H%M%S"),
    );
    let path = folder.join(format!(
        "{}-{time}.tgz",
        helper.ensemble.name.stateful_set(id)
    ));
    let mut copy = private_file::new_in(folder).map_err(|why| write_error(&path, why))?;
    helper.download(id, uuid, copy.as_file_mut()).await?;
    let source =
        BackupSource::from_file(&path, copy.reopen().map_err(|why| write_error(&path, why))?);
    let data = Dataset::open(ui, &source).and_then(|it| PreparedSnapshot::read(&it));
    let is_empty = match &data {
        Ok(it) => {
            it.summary.zxid == 0
                && it.summary.diagnosis.current_epoch == 0
                && it.summary.diagnosis.flaws == [Flaw::NoLog]
        }
        // A tar archive without entries is only zeros.
        Err(why) => matches!(
            why,
            ReadError::NoData(_) | ReadError::Content(_, Format::Zeros)
        ),
    };
    if is_empty {
        return Ok(Disk::Empty);
    }
    copy.persist(&path)
        .map_err(|why| write_error(&path, why.error))?;
    let what = format!(
        "cannot read the data of server {id}, of which a copy is in {}",
        path.display()
    );
    let data = match data {
        Ok(data) => data,
        Err(why) if why.is_damage() => {
            let restore = command!("kubectl zk restore {} --from FILE", helper.ensemble.name)
                .purpose("to restore other data");
            let error = why.explain(what, &path).hint(restore);
            return Ok(Disk::Unreadable(Error {
                kind: Kind::Refused,
                ..error
            }));
        }
        Err(why) => return Err(why.explain(what, &path)),
    };
    let diagnosis = &data.summary.diagnosis;
    for remark in diagnosis
        .warnings
        .iter()
        .cloned()
        .chain(diagnosis.flaws.iter().map(Flaw::to_string))
    {
        ui.warning(&format!("the disk of server {id}: {remark}"));
    }
    let epoch = diagnosis
        .current_epoch
        .max(u32::try_from(data.summary.zxid >> 32).unwrap_or(0));
    let (zxid, nodes) = (&data.manifest.zxid, data.manifest.nodes);
    ui.status(&format!(
        "server {id} is at epoch {epoch}, transaction {zxid}, with {nodes} znodes; a copy is in {}",
        path.display()
    ));
    Ok(Disk::Data(Box::new(Survivor {
        id,
        epoch,
        data,
        copy: path,
    })))
}
