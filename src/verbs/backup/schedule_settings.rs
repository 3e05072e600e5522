//! Combines the flags of `backup --schedule` with the settings of the existing schedule.

use clap::ValueEnum as _;

use crate::archive::encryption::Recipients;
use crate::backup::flags::backup_schedule::ScheduleFlags;
use crate::error::Error;
use crate::error::Kind;
use crate::manifest::scheduled_backup_objects::Store;
use crate::verbs::backup::args::BackupArgs;
use crate::verbs::backup::args::ScheduleSetting;

/// Every setting that the flags neither give nor unset keeps its value.
pub(super) fn combine(
    args: &BackupArgs,
    (schedule, to): (&str, &Store),
    earlier: Option<&ScheduleFlags>,
) -> Result<ScheduleFlags, Error> {
    use ScheduleSetting as Of;
    let (given, choice) = (&args.schedule, Choice { args, earlier });
    // A claim has no use for the settings of the bucket that it replaces.
    let of_bucket = Choice {
        args,
        earlier: earlier.filter(|_| matches!(to, Store::Bucket(_))),
    };
    let compression = args.compression.and_then(|it| it.to_possible_value());
    let compression = compression.map(|it| it.get_name().to_owned());
    let recipients = Some(args.encrypt_to.clone()).filter(|it| !it.is_empty());
    let annotations = choice.of(Of::ServiceAccountAnnotation, None, |it| {
        Some(it.service_account_annotation.clone())
    })?;
    let mut endpoint = args.endpoint.clone();
    endpoint.url = of_bucket.of(Of::S3Endpoint, endpoint.url, |it| it.endpoint.url.clone())?;
    let flags = ScheduleFlags {
        schedule: schedule.to_owned(),
        to: to.clone(),
        image: given.image.clone(),
        s3_secret: of_bucket.of(Of::S3Secret, given.s3_secret.clone(), |it| {
            it.s3_secret.clone()
        })?,
        ephemeral_storage: choice.of(
            Of::EphemeralStorage,
            given.ephemeral_storage.clone(),
            |it| it.ephemeral_storage.clone(),
        )?,
        service_account_annotation: [
            annotations.unwrap_or_default(),
            given.service_account_annotation.clone(),
        ]
        .concat(),
        keep: choice.of(Of::Keep, args.keep.count, |it| it.keep)?,
        keep_days: choice.of(Of::KeepDays, args.keep.days, |it| it.keep_days)?,
        compression: choice.of(Of::Compression, compression, |it| it.compression.clone())?,
        endpoint,
        encrypt_to: choice
            .of(Of::EncryptTo, recipients, |it| Some(it.encrypt_to.clone()))?
            .unwrap_or_default(),
        timeout: choice.of(Of::Timeout, args.timeout, |it| it.timeout)?,
    };
    flags.check()?;
    Recipients::parse(&flags.encrypt_to)?;
    Ok(flags)
}

struct Choice<'a> {
    args: &'a BackupArgs,
    earlier: Option<&'a ScheduleFlags>,
}

impl Choice<'_> {
    fn of<T>(
        &self,
        setting: ScheduleSetting,
        given: Option<T>,
        earlier: impl FnOnce(&ScheduleFlags) -> Option<T>,
    ) -> Result<Option<T>, Error> {
        if !self.args.schedule.unset.contains(&setting) {
            return Ok(given.or_else(|| earlier(self.earlier?)));
        }
        let Some(flag) = given.and(setting.to_possible_value()) else {
            return Ok(None);
        };
        let flag = flag.get_name();
        Err(Error::new(
            Kind::Usage,
            format!("--{flag} contradicts --unset {flag}"),
        ))
    }
}
