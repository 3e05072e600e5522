//! Saves the tree of one server as a backup, before `repair`, `replace` or `restore` discards it.
//! It names that safety backup so that `backup --keep` never deletes it.

use std::path::Path;
use std::path::PathBuf;
use std::time::Duration;

use jiff::Timestamp;

use crate::archive::capture::BackupCapture;
use crate::archive::destination::BackupDestination;
use crate::archive::destination::DestinationOptions;
use crate::archive::file_name;
use crate::archive::manifest::Manifest;
use crate::archive::reader::Dataset;
use crate::engine::Context;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::error::Error;
use crate::error::Kind;
use crate::rights::requirement::Need;

/// The backup of one server's tree.
pub(crate) struct SavedTree {
    pub(crate) id: ServerId,
    pub(crate) path: PathBuf,
    pub(crate) manifest: Manifest,
}

pub(crate) struct TreeSaver<'a> {
    pub(crate) context: &'a Context<'a>,
    pub(crate) seen: &'a Observed,
    pub(crate) needs: &'a [Need],
    pub(crate) folder: &'a Path,
    pub(crate) timeout: Duration,
}

impl<'a> TreeSaver<'a> {
    /// Chooses a name that `backup --keep` never deletes.
    pub(crate) async fn destination(
        &self,
        id: ServerId,
        now: Timestamp,
    ) -> Result<BackupDestination<'a>, Error> {
        let name = self.seen.name.as_str();
        let file = format!("{}-server-{id}.tgz", file_name::shared_stem(name, now));
        let options = DestinationOptions {
            path: self.folder.join(file),
            ..DestinationOptions::default()
        };
        BackupDestination::new(self.context.ui, &options, name, now).await
    }

    /// Saves a tree that is about to be discarded, and returns its file. Fails unless the copy is exact.
    pub(crate) async fn save_exact(&self, id: ServerId) -> Result<PathBuf, Error> {
        let (tree, _) = self.save(id).await?;
        if tree.manifest.exact {
            return Ok(tree.path);
        }
        let text = format!("the copy of server {id} is kept, but an exact one is needed");
        Err(Error::new(Kind::Cluster, text)
            .hint("stop the clients that write, and run the same command again"))
    }

    /// Saves the tree of a serving server. Also returns its uncompressed copy, which is
    /// faster to read than the archive.
    pub(crate) async fn save(&self, id: ServerId) -> Result<(SavedTree, Box<Dataset<'a>>), Error> {
        let now = Timestamp::now();
        let mut destination = self.destination(id, now).await?;
        let capture = BackupCapture {
            context: self.context,
            name: &self.seen.name,
            needs: self.needs,
            with_settings: true,
            folder: &destination.temp_dir,
            now,
        };
        let pod = self.seen.members.get(&id).and_then(|it| it.pod.as_ref());
        let pod =
            pod.ok_or_else(|| Error::new(Kind::Cluster, format!("server {id} has no pod")))?;
        let mut backup = if self.seen.leaders().iter().all(|it| it.id != id) {
            capture.copy_server(pod, self.timeout).await?
        } else if self.seen.is_split() {
            capture.copy_rival(id, pod, self.timeout).await?
        } else {
            capture.copy_leader(self.timeout).await?
        };
        if destination.write(&mut backup, now).await?.is_none() {
            let text = format!("{} exists already", destination.path.display());
            return Err(Error::new(Kind::Refused, text).hint("run the same command again"));
        }
        destination.print_summary(&backup.manifest);
        let saved = SavedTree {
            id,
            path: destination.path,
            manifest: backup.manifest.clone(),
        };
        Ok((saved, Box::new(Dataset::of_backup(self.context.ui, backup))))
    }
}
