//! Checks and renders the flags of a backup schedule, from the command line, an ensemble file or a
//! CronJob. It holds the jobs' default retention (`--keep`), their default timeout, and the list of
//! compression methods that a schedule accepts.

use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::time::Duration;

use clap::Parser;

use crate::backup::flags::cron;
use crate::cluster::bucket::s3_url::Address;
use crate::ensemble::EnsembleName;
use crate::ensemble::Quantity;
use crate::ensemble::duration::duration;
use crate::ensemble::intent::labels::Labels;
use crate::ensemble::notation::Name;
use crate::ensemble::settings::quantity;
use crate::ensemble::settings::values;
use crate::ensemble::store;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::backup::S3EndpointFlags;
use crate::flags::value_parsers;
use crate::flags::value_parsers::at_least_one;
use crate::manifest::scheduled_backup_objects::Schedule;
use crate::manifest::scheduled_backup_objects::Store;
use crate::manifest::scheduled_backup_record::account_annotation_flags;
use crate::text::text;

pub(crate) const DEFAULT_TIMEOUT: Duration = Duration::from_secs(600);

const DEFAULT_KEEP_COUNT: Option<NonZeroU32> = NonZeroU32::new(7);

pub(crate) const COMPRESSIONS: [&str; 2] = ["gzip", "zstd"];

/// A complete schedule.
#[derive(Clone, Debug, PartialEq, Parser)]
#[command(no_binary_name = true, disable_help_flag = true)]
pub(crate) struct ScheduleFlags {
    #[arg(long, value_parser = cron::schedule)]
    pub(crate) schedule: String,
    #[arg(long, value_parser = store)]
    pub(crate) to: Store,
    #[arg(long)]
    pub(crate) image: Option<String>,
    #[arg(long, value_parser = values::object_name)]
    pub(crate) s3_secret: Option<String>,
    #[arg(long, value_parser = quantity::storage)]
    pub(crate) ephemeral_storage: Option<Quantity>,
    #[arg(long, value_parser = account_annotation)]
    pub(crate) service_account_annotation: Vec<(String, String)>,
    #[arg(long, value_parser = at_least_one)]
    pub(crate) keep: Option<NonZeroU32>,
    #[arg(long, value_parser = at_least_one)]
    pub(crate) keep_days: Option<NonZeroU32>,
    #[arg(long, value_parser = COMPRESSIONS)]
    pub(crate) compression: Option<String>,
    #[command(flatten)]
    pub(crate) endpoint: S3EndpointFlags,
    /// `Recipients::parse` must accept these before they are printed or stored.
    #[arg(long)]
    pub(crate) encrypt_to: Vec<String>,
    #[arg(long, value_parser = duration)]
    pub(crate) timeout: Option<Duration>,
}

/// Reads the arguments that follow `backup NAME` in a CronJob. Returns `None` if they are invalid.
pub(crate) fn parse_schedule(arguments: &[String]) -> Option<ScheduleFlags> {
    let flags = ScheduleFlags::try_parse_from(arguments).ok()?;
    flags.check_with_image().is_ok().then_some(flags)
}

impl ScheduleFlags {
    /// Whether replacing this schedule with `other` may lose backups, or change who can read them.
    pub(crate) fn is_threatened_by(&self, other: &Self) -> bool {
        // Any other value, such as the bucket or the timeout, may be what lets the backups succeed.
        let rest = Self {
            keep: self.keep,
            keep_days: self.keep_days,
            image: self.image.clone(),
            ephemeral_storage: self.ephemeral_storage.clone(),
            ..other.clone()
        };
        other.keep_count() < self.keep_count()
            || other.keep_days < self.keep_days
            || other.ephemeral_storage < self.ephemeral_storage
            || BTreeSet::from_iter(rest.arguments()) != BTreeSet::from_iter(self.arguments())
    }

    /// Refuses flags with which no job could succeed.
    pub(crate) fn check(&self) -> Result<(), Error> {
        let [endpoint, secret, to, timeout] =
            ["s3-endpoint", "s3-secret", "to", "timeout"].map(Name::of);
        if matches!(self.to, Store::Claim(_))
            && (self.endpoint.url.is_some() || self.s3_secret.is_some())
        {
            let text = text!(
                "{} and {} need {}",
                endpoint,
                secret,
                to.set("s3://BUCKET/FOLDER/")
            );
            return Err(Error::new(Kind::Usage, text));
        }
        if self.timeout_seconds() == 0 {
            let text = text!(
                "with a {} below 1s, every scheduled backup would fail",
                timeout
            );
            return Err(Error::new(Kind::Usage, text).hint(text!(
                "give the jobs enough time, for example {}",
                timeout.set("1h")
            )));
        }
        Ok(())
    }

    /// Also checks the image, which the command line does only once it has chosen one.
    pub(crate) fn check_with_image(&self) -> Result<(), Error> {
        self.check()?;
        self.image
            .as_deref()
            .map_or(Ok(()), value_parsers::check_image)
    }

    pub(crate) fn to_schedule<'a>(
        &'a self,
        ensemble: &'a EnsembleName,
        namespace: &'a str,
        image: &'a str,
    ) -> Schedule<'a> {
        Schedule {
            ensemble,
            namespace,
            cron: &self.schedule,
            store: &self.to,
            secret: self.s3_secret.as_deref(),
            image,
            format: Some(store::FORMAT),
            ephemeral_storage: self.ephemeral_storage.as_ref(),
            account_annotations: self.account_annotations(),
            flags: self.job_flags(),
        }
    }

    /// Returns the number of backups that the jobs keep, with its default.
    pub(crate) fn keep_count(&self) -> Option<NonZeroU32> {
        self.keep
            .or(DEFAULT_KEEP_COUNT.filter(|_| self.keep_days.is_none()))
    }

    /// Returns the jobs' timeout in seconds, unless it is the default.
    pub(crate) fn custom_timeout(&self) -> Option<u64> {
        Some(self.timeout_seconds()).filter(|it| *it != DEFAULT_TIMEOUT.as_secs())
    }

    fn timeout_seconds(&self) -> u64 {
        self.timeout.unwrap_or(DEFAULT_TIMEOUT).as_secs()
    }

    fn account_annotations(&self) -> Labels {
        self.service_account_annotation.iter().cloned().collect()
    }

    /// Returns the flags in a canonical form, each as `--FLAG=VALUE`.
    pub(crate) fn arguments(&self) -> Vec<String> {
        let mut all = vec![
            format!("--schedule={}", self.schedule),
            format!("--to={}", self.to),
        ];
        all.extend(self.image.iter().map(|it| format!("--image={it}")));
        all.extend(self.s3_secret.iter().map(|it| format!("--s3-secret={it}")));
        all.extend(
            self.ephemeral_storage
                .iter()
                .map(|it| format!("--ephemeral-storage={it}")),
        );
        all.extend(account_annotation_flags(&self.account_annotations()));
        all.extend(self.job_flags());
        if self.custom_timeout().is_none() {
            all.retain(|it| !it.starts_with("--timeout="));
        }
        all
    }

    /// Returns the `backup` flags that are passed to the jobs.
    fn job_flags(&self) -> Vec<String> {
        let mut all = retention_flags(self.keep, self.keep_days);
        all.extend(
            self.compression
                .iter()
                .map(|it| format!("--compression={it}")),
        );
        all.extend(
            self.endpoint
                .url
                .iter()
                .map(|it| format!("--s3-endpoint={it}")),
        );
        all.extend(
            self.encrypt_to
                .iter()
                .map(|it| format!("--encrypt-to={}", it.trim())),
        );
        all.push(format!("--timeout={}s", self.timeout_seconds()));
        all
    }
}

pub(crate) fn retention_flags(count: Option<NonZeroU32>, days: Option<NonZeroU32>) -> Vec<String> {
    let count = count.or(DEFAULT_KEEP_COUNT.filter(|_| days.is_none()));
    let count = count.map(|it| format!("--keep={it}"));
    let days = days.map(|it| format!("--keep-days={it}"));
    count.into_iter().chain(days).collect()
}

pub(crate) fn store(text: &str) -> Result<Store, String> {
    if let Some(claim) = text.strip_prefix("pvc/") {
        return values::object_name(claim).map(Store::Claim);
    }
    let mut folder = Address::parse(text)?.ok_or("expected pvc/CLAIM or s3://BUCKET/FOLDER/")?;
    folder.is_folder = true;
    Ok(Store::Bucket(folder.to_string()))
}

pub(crate) fn account_annotation(text: &str) -> Result<(String, String), String> {
    let (key, value) = values::annotation(text)?;
    Ok((key, value.ok_or("expected KEY=VALUE")?))
}
