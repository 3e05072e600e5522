//! The first phase of `create`: reads the existing objects, consults the planner, and reserves the
//! name.

use std::cell::RefCell;

use crate::cluster::change::announce::Relied;
use crate::cluster::change::announce::annotation;
use crate::cluster::change::intent::Written;
use crate::cluster::change::making::ApplyOptions;
use crate::cluster::change::making::Made;
use crate::cluster::observe::preflight::Preflight;
use crate::engine::Context;
use crate::engine::refused::create::refused;
use crate::engine::relabelled;
use crate::engine::target::defaults::keeping;
use crate::engine::turn::Taken;
use crate::engine::turn::change_for;
use crate::ensemble::Ensemble;
use crate::ensemble::change::Aim;
use crate::ensemble::change::Change;
use crate::ensemble::change::Verb;
use crate::ensemble::observed::Intent;
use crate::ensemble::observed::standing::Stand;
use crate::ensemble::text::servers;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::common::DryRun;
use crate::manifest::config_map;
use crate::plan::create::begin;
use crate::plan::create::begin::Begin;
use crate::plan::turn::Turn;
use crate::plan::turn::beside;
use crate::poll;
use crate::verbs::create::admitted::admitted;
use crate::verbs::create::again::still_exists;
use crate::verbs::create::discard;
use crate::verbs::create::options::Options;
use crate::verbs::create::restored::has_the_backup;
use crate::verbs::create::restored::keeps_its_settings;

/// The number of attempts when racing with other commands.
const TRIES: usize = 5;

/// The result of the first phase of `create`.
pub(crate) struct Settled<'a> {
    /// The planner's decision.
    pub(crate) begin: Begin,
    /// The existing and the desired objects.
    pub(crate) found: Preflight,
    /// The intent, if this phase created it.
    pub(crate) made: Vec<Made>,
    /// The change lease, or `None` in a dry run.
    pub(crate) taken: Option<Taken<'a>>,
}

/// Observes, plans and reserves the name. Retries after losing a race.
pub(crate) async fn settle<'a>(
    context: &'a Context<'a>,
    desired: &'a Ensemble,
    options: &Options,
    making: ApplyOptions<'_>,
) -> Result<Settled<'a>, Error> {
    for _ in 0..TRIES {
        let found = preflight(context, desired, options).await?;
        let ensemble = &found.ensemble;
        still_exists(context, &found, options).await?;
        if options.discard_data
            && discard::discard(context, &ensemble.name, &found.existing, options.dry_run).await?
        {
            continue;
        }
        let begin = decided(context, &found).await?;
        let turn = turn(context, desired, &found)?;
        say_begin(context, &begin);
        let name = &desired.name;
        let announced = found.existing.change.as_ref();
        let exists = exists(&found);
        if options.dry_run != DryRun::None {
            let made = if exists {
                Vec::new()
            } else {
                let intent = &found.objects.intent;
                let made = context.cluster.take_name(intent, making).await?;
                admitted(context, &found).await?;
                vec![made]
            };
            return Ok(Settled {
                begin,
                found,
                made,
                taken: None,
            });
        }
        let change = change_for(context, &Aim::of(Verb::Create), &turn, announced).await?;
        let Some(made) = take(context, &found, &change, making).await? else {
            continue;
        };
        let taken = Taken::new(context, name, change, true);
        let again = Box::pin(relied_on(context, &taken, &found, desired, options));
        let (begin, found) = taken
            .leaving_on_error(again)
            .await?
            .unwrap_or((begin, found));
        return Ok(Settled {
            begin,
            found,
            made,
            taken: Some(taken),
        });
    }
    Err(Error::new(
        Kind::Cluster,
        format!(
            "ConfigMap {} keeps appearing and disappearing: is someone else creating or deleting this ensemble?",
            desired.name
        ),
    ))
}

pub(super) fn exists(found: &Preflight) -> bool {
    !matches!(found.existing.intent, Intent::Absent)
}

pub(super) async fn decided(context: &Context<'_>, found: &Preflight) -> Result<Begin, Error> {
    let refusal = match begin::begin(&found.ensemble, &found.existing) {
        Ok(begin) => return Ok(begin),
        Err(refusal) => refusal,
    };
    if !found.existing.strangers.is_empty() {
        relabelled::refuse(context, &found.ensemble.name, "create").await?;
    }
    Err(refused(context, &found.ensemble, exists(found), refusal))
}

/// Fails if the announced change conflicts with `create`.
pub(super) fn turn(
    context: &Context<'_>,
    desired: &Ensemble,
    found: &Preflight,
) -> Result<Turn, Error> {
    let now = context.cluster.now();
    let stand = |change: &Change| {
        if change.is_driven(now) {
            Stand::Driven
        } else {
            Stand::Left
        }
    };
    let announced = found.existing.change.as_ref();
    let turn = beside(&Aim::of(Verb::Create), announced, stand);
    match (&turn, announced) {
        (Turn::Refused(why), Some(change)) => {
            let name = &desired.name;
            let told = change.told(now);
            let error = Error::new(
                Kind::Refused,
                format!("cannot create ensemble {name}: {told}: {why}"),
            );
            let finish = change.aim.command(name);
            Err(finish.into_iter().fold(error, |error, command| {
                let command = context.in_namespace(&command);
                error.hint(format!("finish that first: {command}"))
            }))
        }
        _ => Ok(turn),
    }
}

/// Announces the change in a new or the existing intent. Returns `None` after losing a race.
async fn take(
    context: &Context<'_>,
    found: &Preflight,
    change: &Change,
    making: ApplyOptions<'_>,
) -> Result<Option<Vec<Made>>, Error> {
    let (cluster, name) = (context.cluster, &found.ensemble.name);
    if exists(found) {
        let announced = found.existing.change.as_ref();
        return match cluster.announce(name, announced, Some(change)).await {
            Ok(Written::Done) => Ok(Some(Vec::new())),
            Ok(Written::Stale) => Ok(None),
            Err(fault) if fault.is_not_found() => Ok(None),
            Err(fault) => Err(fault.into()),
        };
    }
    try_out(context, found, making).await?;
    let intent = config_map::announcing(found.objects.intent.clone(), &annotation(change));
    match cluster.take_name(&intent, making).await {
        Ok(made) => Ok(Some(vec![made])),
        Err(fault) if fault.is_already_exists() => Ok(None),
        Err(fault) => Err(fault.into()),
    }
}

/// Validates a custom pod template with a server-side dry run before anything is created. Only the
/// API server can validate it.
async fn try_out(
    context: &Context<'_>,
    found: &Preflight,
    making: ApplyOptions<'_>,
) -> Result<(), Error> {
    if found.ensemble.pod_template.is_none() {
        return Ok(());
    }
    let dry = ApplyOptions {
        dry_run: true,
        ..making
    };
    let (objects, versions) = (&found.objects, &found.versions);
    match context.cluster.apply_servers(objects, versions, dry).await {
        Err(fault) if !fault.may_pass() => Err(fault.into()),
        _ => Ok(()),
    }
}

/// Fences the existing objects if another change may be unfinished or has left disks, then observes
/// again, because decisions must rest on the state after the fence. Returns `None` if the first
/// decision stands.
async fn relied_on(
    context: &Context<'_>,
    taken: &Taken<'_>,
    found: &Preflight,
    desired: &Ensemble,
    options: &Options,
) -> Result<Option<(Begin, Preflight)>, Error> {
    let (existed, disks) = (exists(found), &found.existing.claims);
    if existed && found.existing.change.is_some() || !disks.is_empty() && !existed {
        taken.fence(Relied::All).await?;
    }
    if !existed && disks.is_empty() {
        return Ok(None);
    }
    let again = preflight(context, desired, options).await?;
    if existed {
        return Ok(Some((decided(context, &again).await?, again)));
    }
    if again.existing.claims == *disks {
        Ok(None)
    } else {
        Err(Error::new(
            Kind::Refused,
            format!("the disks of ensemble {} keep changing", desired.name),
        )
        .hint("run the same command again"))
    }
}

/// Reads the existing objects, waiting until none of them is terminating.
async fn preflight(
    context: &Context<'_>,
    desired: &Ensemble,
    options: &Options,
) -> Result<Preflight, Error> {
    let going = RefCell::new(Vec::new());
    let look = || async {
        let remembered = RefCell::new(Intent::Absent);
        let meant = |there: &Intent| {
            remembered.replace(there.clone());
            let desired = keeping(desired, options.omitted, there);
            begin::meant(&desired, options.says_nothing, there)
        };
        let found = context.cluster.preflight(&desired.name, meant).await?;
        if found.going.is_empty() {
            has_the_backup(context, &found, options)?;
            keeps_its_settings(context, &found, options, &remembered.into_inner())?;
            return Ok(Some(found));
        }
        if going.replace(found.going.clone()) != found.going {
            let text = format!("waiting for deletion: {}", found.going.join(", "));
            context.ui.status(&text);
        }
        Ok(None)
    };
    // Not `until`: the user cannot be prompted once signal handlers are installed.
    let result = poll::within(options.timeout, look).await;
    result.map_err(|error: Error| match (error.kind, going.borrow().first()) {
        (Kind::Deadline, Some(thing)) => {
            Error::new(Kind::Deadline, format!("{thing} is still being deleted"))
                .caused_by(error)
                .hint(context.in_namespace(&format!("kubectl get {thing} -o yaml")))
        }
        _ => error,
    })
}

fn say_begin(context: &Context<'_>, begin: &Begin) {
    if !begin.taken_back.is_empty() {
        context.ui.status(&format!(
            "reusing the disks of {} with their data",
            servers(begin.taken_back.iter().copied())
        ));
    }
    if !begin.lost.is_empty() {
        context.ui.warning(&format!(
            "the disks of {} are gone: their new disks are filled from the other servers",
            servers(begin.lost.iter().copied())
        ));
    }
}
