//! The flags and subcommands of `backup`, their help text, and the default timeout of its `diff`.

use clap::ValueEnum;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;

use clap::ArgGroup;
use clap::Args;
use clap::Subcommand;
use clap::ValueHint;

use crate::archive::compression::Compression;
use crate::archive::destination::DestinationOptions;
use crate::archive::encryption::Recipients;
use crate::archive::input_source::BackupSource;
use crate::backup::flags::backup_schedule;
use crate::backup::flags::backup_schedule::DEFAULT_TIMEOUT;
use crate::backup::flags::cron;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::duration::duration;
use crate::ensemble::moment::RequestedMoment;
use crate::ensemble::settings::quantity;
use crate::ensemble::settings::values;
use crate::error::Error;
use crate::flags::backup::DecryptFlags;
use crate::flags::backup::S3EndpointFlags;
use crate::flags::backup::parse_moment;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::flags::value_parsers::at_least_one;
use crate::manifest::scheduled_backup_objects::Store;
use crate::ui::Format;
use crate::ui::Ui;

/// The `--schedule` value that removes the schedule.
pub(super) const NONE: &str = "none";

/// Back up all data of an ensemble to one file
///
/// The backup is exact: it holds the data as of one transaction, including every write acknowledged
/// before the command started. The leader streams it as it would to a new observer, while clients
/// keep writing; nothing is written to the servers' disks. If the leader does not accept observers,
/// its AdminServer takes a snapshot instead, which stays on its disk and may be inexact; a warning
/// is printed. The file includes the ensemble's settings, but not the superuser's password. It
/// includes the CAs and the users' passwords only with --encrypt-to.
///
/// With --schedule, creates a CronJob that takes the backups.
#[derive(Args, Debug, Default)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
#[command(group(ArgGroup::new("place").args(["file", "folder", "at"])))]
#[command(group(ArgGroup::new("decryption").arg("decrypt_with").requires("from").conflicts_with("at")))]
pub(crate) struct BackupArgs {
    /// What is done with a backup that exists.
    #[command(subcommand)]
    pub(crate) offline: Option<BackupCommand>,
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble_or_member, required = true)]
    pub(crate) name: Option<EnsembleName>,
    /// Same as -o; a name without a dot must be an existing directory
    #[arg(value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub(super) folder: Option<PathBuf>,
    /// Output file (a compressed tar archive), directory, s3://BUCKET/FOLDER/, or - for standard
    /// output [default: NAME-backup-TIME.tgz]
    #[arg(short = 'o', long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    file: Option<PathBuf>,
    /// Compression format [default: zstd if the file name ends in .zst, otherwise gzip]
    #[arg(long, value_name = "gzip|zstd", hide_possible_values = true)]
    pub(super) compression: Option<Compression>,
    /// Encrypt the backup to this public age key (age1…), and include the CAs, the users' passwords
    /// and the client certificates (can be repeated)
    // A value parser's error would repeat a private key that was given by mistake.
    #[arg(long, value_name = "RECIPIENT", allow_hyphen_values = true)]
    pub(super) encrypt_to: Vec<String>,
    #[command(flatten)]
    pub(super) endpoint: S3EndpointFlags,
    /// Read from a server's data directory, or an archive of it, instead of from the leader; - for
    /// standard input
    #[arg(long, value_name = "FILE", value_hint = ValueHint::AnyPath, conflicts_with = "at")]
    pub(super) from: Option<PathBuf>,
    /// Recover the data as it was before this time (2027-03-01T14:05:00Z), age (10m) or transaction
    /// (0x…), from the transaction logs
    #[arg(long, value_name = "MOMENT", value_parser = parse_moment, conflicts_with_all = ["at", "keep", "keep_days", "record"])]
    pub(super) before: Option<RequestedMoment>,
    #[command(flatten)]
    pub(super) keys: DecryptFlags,
    #[command(flatten)]
    pub(super) keep: RetentionFlags,
    /// Maximum time for a server to send the data; without --before, the leader buffers client
    /// writes in memory meanwhile [default: 10m]
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    pub(super) timeout: Option<Duration>,
    #[command(flatten)]
    pub(super) schedule: ScheduleArgs,
    /// Note the backup where `status` finds it, as the jobs of a schedule do
    #[arg(long, hide = true, conflicts_with = "at")]
    pub(super) record: bool,
    /// Write the name of the ensemble's newest backup in the folder to this file, and take none
    #[arg(long, hide = true, value_name = "FILE", conflicts_with_all = ["at", "record"])]
    pub(super) find_newest: Option<PathBuf>,
}

/// Which backups stay: each that either flag keeps.
#[derive(Args, Clone, Copy, Debug, Default)]
pub(super) struct RetentionFlags {
    /// Keep only the ensemble's newest N backups in the directory; with --schedule, defaults to 7
    /// unless --keep-days is given
    #[arg(long = "keep", id = "keep", value_name = "N", requires = "place", value_parser = at_least_one)]
    pub(super) count: Option<NonZeroU32>,
    /// Keep only the backups of the last DAYS days in the directory; with --keep, a backup stays if
    /// either flag keeps it
    #[arg(long = "keep-days", id = "keep_days", value_name = "DAYS", requires = "place", value_parser = at_least_one)]
    pub(super) days: Option<NonZeroU32>,
}

/// The flags of a schedule.
#[derive(Args, Debug, Default)]
pub(super) struct ScheduleArgs {
    /// Schedule backups, in cron format: "0 3 * * *", @daily; none removes the schedule. An existing
    /// schedule keeps what the flags omit
    #[arg(long = "schedule", value_name = "CRON|none", value_parser = cron_or_none)]
    pub(super) at: Option<String>,
    /// Destination of scheduled backups: pvc/CLAIM, or s3://BUCKET/FOLDER/
    #[arg(long, value_name = "PLACE", requires = "at", value_parser = backup_schedule::store)]
    pub(super) to: Option<Store>,
    /// Image of the backup jobs, which must contain kubectl-zk; a new schedule needs it in a build from source
    /// [default: the schedule's custom image, or else this plugin version's image]
    #[arg(
        long,
        value_name = "IMAGE",
        requires = "at",
        help_heading = "Backup job options"
    )]
    pub(super) image: Option<String>,
    /// Secret that provides the backup jobs with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and
    /// AWS_REGION
    #[arg(long, value_name = "NAME", requires = "at", value_parser = values::object_name)]
    pub(super) s3_secret: Option<String>,
    /// Ephemeral storage of the backup jobs; a bucket needs twice the size of the data
    /// [default: the cluster's default]
    #[arg(long, value_name = "SIZE", requires = "at", value_parser = quantity::storage)]
    pub(super) ephemeral_storage: Option<Quantity>,
    /// Annotation of the backup jobs' service account, such as their cloud identity (can be repeated)
    #[arg(long, value_name = "KEY=VALUE", requires = "at", value_parser = backup_schedule::account_annotation)]
    pub(super) service_account_annotation: Vec<(String, String)>,
    /// Reset a flag of the schedule to its default (can be repeated)
    #[arg(
        long,
        value_enum,
        value_name = "FLAG",
        requires = "at",
        help_heading = "Backup job options"
    )]
    pub(super) unset: Vec<ScheduleSetting>,
    /// Only show which backups would be written and deleted. With --schedule, print its objects,
    /// which server has the API server check first
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    #[arg(conflicts_with = "record")]
    pub(super) dry_run: DryRun,
}

// The flags of a schedule that have a default.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum ScheduleSetting {
    Keep,
    KeepDays,
    Compression,
    EncryptTo,
    S3Endpoint,
    S3Secret,
    EphemeralStorage,
    ServiceAccountAnnotation,
    Timeout,
}

/// What is done with a backup that exists.
#[derive(Subcommand, Debug)]
pub(crate) enum BackupCommand {
    /// Verify the integrity of a backup or of a server's data directory
    Verify(SourceArgs),
    /// Show the contents of a backup: its subtrees by size, or one znode
    Show(ShowArgs),
    /// Compare a backup with another, or with an ensemble
    ///
    /// Prints + for each added znode, - for each removed one, and ~ for each one with different data or a different ACL.
    /// Ephemeral znodes and the member list are ignored. Exits with 1 if there is any difference.
    Diff {
        #[command(flatten)]
        before: SourceArgs,
        /// The newer backup or, if there is no such file, the name of an ensemble
        #[arg(value_name = "FILE|NAME", value_hint = ValueHint::AnyPath)]
        after: PathBuf,
        /// Maximum time for an ensemble to send its data
        #[arg(long, default_value = "10m", value_name = "DURATION", value_parser = duration)]
        timeout: Duration,
    },
    /// The earlier form of --schedule with --dry-run
    #[command(hide = true)]
    Schedule(LegacyScheduleArgs),
}

/// A backup to read.
#[derive(Args, Debug)]
pub(crate) struct SourceArgs {
    /// A backup, also as s3://BUCKET/KEY; a server's data directory; an archive of either; a snapshot or a log; - for standard input
    #[arg(value_name = "FILE", value_hint = ValueHint::AnyPath)]
    pub(super) file: PathBuf,
    #[command(flatten)]
    pub(super) endpoint: S3EndpointFlags,
    #[command(flatten)]
    pub(super) keys: DecryptFlags,
}

/// The flags of `show`.
#[derive(Args, Debug)]
pub(crate) struct ShowArgs {
    #[command(flatten)]
    pub(super) backup: SourceArgs,
    /// Path of the znode whose data to print; if omitted, lists the root's children by size
    #[arg(value_name = "PATH")]
    pub(super) path: Option<String>,
    /// List the znode's children by size instead of printing its data
    #[arg(long, requires = "path")]
    pub(super) children: bool,
    /// List the paths of the znode and all its descendants
    #[arg(long, conflicts_with_all = ["children", "output"])]
    pub(super) tree: bool,
    /// Output format: wide adds the counts, the ACL and the largest znodes and child lists; json,
    /// yaml, name, jsonpath=…, custom-columns=…
    #[arg(short = 'o', long, value_name = "FORMAT")]
    pub(super) output: Option<Format>,
}

/// The flags of `schedule`.
#[derive(Args, Debug)]
pub(crate) struct LegacyScheduleArgs {
    /// The ensemble, which `create` made
    #[arg(value_parser = value_parsers::ensemble)]
    pub(super) name: EnsembleName,
    /// When, as in a crontab
    #[arg(long, value_name = "CRON", value_parser = cron::schedule)]
    pub(super) at: String,
    /// The PersistentVolumeClaim that gets the backups
    #[arg(long, value_name = "NAME", value_parser = values::object_name)]
    pub(super) claim: String,
    /// An image that has kubectl-zk
    #[arg(long, value_name = "IMAGE")]
    pub(super) image: String,
    /// How many backups are kept [default: 7]
    #[arg(long, value_name = "N", value_parser = at_least_one)]
    pub(super) keep: Option<NonZeroU32>,
    /// Output format: json, name, jsonpath=…, custom-columns=… [default: yaml]
    #[arg(short = 'o', long, value_name = "FORMAT")]
    pub(super) output: Option<Format>,
}

impl BackupArgs {
    /// Returns the subcommand if it needs no cluster.
    pub(crate) fn offline(&self) -> Option<&BackupCommand> {
        self.offline
            .as_ref()
            .filter(|it| it.against_ensemble().is_none())
    }

    pub(super) fn timeout(&self) -> Duration {
        self.timeout.unwrap_or(DEFAULT_TIMEOUT)
    }

    pub(super) fn destination(&self) -> Result<DestinationOptions, Error> {
        Ok(DestinationOptions {
            path: self
                .file
                .clone()
                .or_else(|| self.folder.clone())
                .unwrap_or_default(),
            expects_folder: self.folder.is_some(),
            retention_flag: self.keep.flag(),
            suffix: "",
            before: self.before,
            compression: self.compression,
            endpoint: self.endpoint.clone(),
            recipients: Recipients::parse(&self.encrypt_to)?,
        })
    }
}

impl SourceArgs {
    pub(super) async fn open(&self, ui: &Ui) -> Result<BackupSource, Error> {
        BackupSource::new(ui, &self.file, &self.endpoint)
            .await?
            .with_keys(&self.keys)
    }
}

impl RetentionFlags {
    /// Returns the name of a retention flag that was given, or `None` if all backups are retained.
    pub(super) fn flag(self) -> Option<&'static str> {
        let count = self.count.map(|_| "--keep");
        count.or(self.days.map(|_| "--keep-days"))
    }
}

impl BackupCommand {
    /// Returns the backup, ensemble and timeout if `diff` compares with an ensemble. Only that case
    /// needs a cluster.
    pub(crate) fn against_ensemble(&self) -> Option<(&SourceArgs, EnsembleName, Duration)> {
        let Self::Diff {
            before,
            after,
            timeout,
        } = self
        else {
            return None;
        };
        let name = after.to_str().filter(|_| !after.exists())?;
        // A missing file such as `zk.tgz` would pass for the name of a third-party ensemble.
        let name = if name.contains('/') {
            value_parsers::ensemble_or_member(name)
        } else {
            value_parsers::ensemble(name)
        };
        Some((before, name.ok()?, *timeout))
    }
}

fn cron_or_none(text: &str) -> Result<String, String> {
    cron::schedule(text).or_else(|why| (text == NONE).then(|| text.to_owned()).ok_or(why))
}
