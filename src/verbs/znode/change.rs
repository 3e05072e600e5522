//! `znode create`, `set`, `edit`, `rm`, `cp` and `acl set`: pass their flags to `znode::workflow`,
//! which changes the znodes, and print the outcome.

use std::path::Path;

use jiff::Timestamp;

use crate::engine::plan_output::print_view;
use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::ui::Format;
use crate::ui::terminal::escape;
use crate::verbs::znode::args::CopyArgs;
use crate::verbs::znode::args::CreateArgs;
use crate::verbs::znode::args::DataArgs;
use crate::verbs::znode::args::PathArgs;
use crate::verbs::znode::args::RemoveArgs;
use crate::verbs::znode::args::SetAclArgs;
use crate::verbs::znode::args::SetArgs;
use crate::verbs::znode::copy_operands::CopyOperands;
use crate::verbs::znode::read;
use crate::znode::view::detail::ZnodeView;
use crate::znode::view::owner::Owners;
use crate::znode::workflow::acl_set;
use crate::znode::workflow::acl_set::AclChange;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::copy;
use crate::znode::workflow::copy::CopyLocation;
use crate::znode::workflow::copy::CopyOptions;
use crate::znode::workflow::edit;
use crate::znode::workflow::guards;
use crate::znode::workflow::inheritance;
use crate::znode::workflow::local_files;
use crate::znode::workflow::remove;
use crate::znode::workflow::remove::Removal;
use crate::znode::workflow::write;
use crate::znode::workflow::write::NewZnode;
use crate::zookeeper::message::ZnodeKind;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;

pub(super) async fn create(client: &mut ZnodeClient<'_>, args: &CreateArgs) -> Result<(), Error> {
    // With a trailing slash, the sequence number is the whole name.
    let name = if args.sequential || args.path == "/" {
        &args.path
    } else {
        args.path.trim_end_matches('/')
    };
    let path = ZnodePath::from_server(name);
    guards::refuse_reserved(&path)?;
    let data = read_data(&args.data)?;
    let acl = match &args.acl {
        Some(text) => guards::resolve_acl(client, text, &[]).await?,
        None => inheritance::acl_for(client, &path).await?,
    };
    let sequential = args.sequential;
    let kind = match args.ttl {
        Some(milliseconds) => ZnodeKind::Ttl {
            sequential,
            milliseconds,
        },
        None if args.is_ephemeral => ZnodeKind::Ephemeral { sequential },
        None if args.container => ZnodeKind::Container,
        None => ZnodeKind::Persistent { sequential },
    };
    let znode = NewZnode {
        path,
        data: data.as_deref(),
        acl: &acl,
        kind,
        with_parents: args.parents,
    };
    let created = write::create(client, &znode).await?;
    print_created(client, &created, &znode, &args.output).await
}

async fn print_created(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    znode: &NewZnode<'_>,
    output: &Format,
) -> Result<(), Error> {
    if client.is_dry_run && !output.is_human_readable() {
        let stat = Stat {
            ctime: Timestamp::now().as_millisecond(),
            ..Stat::default()
        };
        let data = znode.data.map(<[u8]>::to_vec);
        let view = predicted(path, data, stat, znode.acl.to_vec());
        return print_view(client.context, output, &view);
    }
    print_result(client, path, "created", output).await
}

pub(super) async fn set(client: &mut ZnodeClient<'_>, args: &SetArgs) -> Result<(), Error> {
    guards::refuse_reserved(&args.path)?;
    let data = read_data(&args.data)?;
    if data.is_none() && !args.null {
        return Err(Error::new(Kind::Usage, "the data is missing")
            .hint("give DATA, -f FILE, - for standard input, or --null"));
    }
    // That is what a failed command leaves in a pipe.
    if data.as_ref().is_some_and(Vec::is_empty) && is_stdin(&args.data) {
        return Err(Error::new(Kind::Usage, "standard input is empty")
            .hint("to store empty data, give \"\" as DATA"));
    }
    if args.create && !client.exists(&args.path).await? {
        let znode = NewZnode {
            path: args.path.clone(),
            data: data.as_deref(),
            acl: &inheritance::acl_for(client, &args.path).await?,
            kind: ZnodeKind::Persistent { sequential: false },
            with_parents: true,
        };
        match write::create(client, &znode).await {
            Ok(path) => return print_created(client, &path, &znode, &args.output).await,
            // Another client may have created it meanwhile.
            Err(_) if client.exists(&args.path).await? => {}
            Err(error) => return Err(error),
        }
    }
    let stat = write::store(
        client,
        &args.path,
        data.as_deref(),
        args.version.unwrap_or(-1),
    )
    .await?;
    if client.is_dry_run && !args.output.is_human_readable() {
        let (acl, _) = client.acl(&args.path).await?;
        return print_view(
            client.context,
            &args.output,
            &predicted(&args.path, data, stat, acl),
        );
    }
    print_result(
        client,
        &args.path,
        &format!("updated to version {}", stat.version),
        &args.output,
    )
    .await
}

pub(super) async fn edit_data(client: &mut ZnodeClient<'_>, args: &PathArgs) -> Result<(), Error> {
    let path = &args.path;
    let Some(stat) = edit::run(client, path).await? else {
        client.context.ui.status("Edit cancelled, no changes made.");
        return Ok(());
    };
    report(
        client,
        &format!("znode {path} updated to version {}", stat.version),
    )
}

pub(super) async fn rm(client: &mut ZnodeClient<'_>, args: &RemoveArgs) -> Result<(), Error> {
    let removal = Removal {
        path: args.path.clone(),
        recursive: args.recursive,
        version: args.version,
        rate: args.rate,
        ignore_not_found: args.ignore_not_found,
    };
    let descendants = match remove::run(client, &removal).await? {
        None => return Ok(()),
        Some(0) => String::new(),
        Some(number) => format!(" and {}", count(number, "descendant")),
    };
    report(client, &format!("znode {}{descendants} deleted", args.path))
}

pub(super) async fn cp(client: &mut ZnodeClient<'_>, args: &CopyArgs) -> Result<(), Error> {
    let operands = CopyOperands::parse(args)?;
    let options = CopyOptions {
        copy_from: operands.from,
        copy_to: operands.to,
        recursive: args.recursive,
        exclude: args.exclude.clone(),
        acl: args.acl.clone(),
    };
    let copied = copy::run(client, &options).await?;
    let destination = match copied.destination {
        CopyLocation::Znode(path, _) => format!("{}:{path}", operands.prefix),
        CopyLocation::Local(path) => path.display().to_string(),
    };
    let text = format!(
        "{} copied to {destination}: {} created, {} overwritten",
        count(copied.total, "znode"),
        copied.changes.created,
        copied.changes.overwritten
    );
    report(client, &text)
}

pub(super) async fn set_acl(client: &mut ZnodeClient<'_>, args: &SetAclArgs) -> Result<(), Error> {
    let change = AclChange {
        path: &args.path,
        acl: &args.acl,
        recursive: args.recursive,
        version: args.version,
    };
    let acls = count(acl_set::run(client, &change).await?, "ACL");
    report(client, &format!("{acls} changed at {}", args.path))
}

/// Prints the outcome of a change, as kubectl does.
pub(super) fn report(client: &ZnodeClient<'_>, text: &str) -> Result<(), Error> {
    let mode = if client.is_dry_run {
        DryRun::Client
    } else {
        DryRun::None
    };
    let line = escape::name(text) + mode.suffix() + "\n";
    Ok(client.context.ui.data(&line)?)
}

fn read_data(args: &DataArgs) -> Result<Option<Vec<u8>>, Error> {
    match (&args.data, &args.filename) {
        (Some(data), _) if data == "-" => local_files::read(Path::new(data)).map(Some),
        (Some(data), _) => Ok(Some(data.as_encoded_bytes().to_vec())),
        (None, file) => file.as_deref().map(local_files::read).transpose(),
    }
}

fn is_stdin(args: &DataArgs) -> bool {
    args.data.as_ref().is_some_and(|it| it == "-")
        || args.filename.as_deref() == Some(Path::new("-"))
}

async fn print_result(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    outcome: &str,
    format: &Format,
) -> Result<(), Error> {
    match format {
        Format::Table | Format::Wide => report(client, &format!("znode {path} {outcome}")),
        Format::Name => report(client, path.as_str()),
        _ => read::print(client, path, format).await.map_err(|error| {
            error.hint(format!(
                "znode {path} was {outcome}; only reading it back failed"
            ))
        }),
    }
}

/// Describes a znode as the write of a dry run would leave it, except for its transaction ids.
fn predicted(path: &ZnodePath, data: Option<Vec<u8>>, mut stat: Stat, acl: Vec<Acl>) -> ZnodeView {
    stat.mtime = Timestamp::now().as_millisecond();
    stat.data_length = data
        .as_ref()
        .map_or(0, |it| it.len().try_into().unwrap_or(i32::MAX));
    ZnodeView::new(path, data, &stat, Some(acl), &Owners::new())
}
