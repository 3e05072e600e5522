//! `znode create` and `znode set`.

use std::path::Path;

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Format;
use crate::verbs::znode::args::CreateArgs;
use crate::verbs::znode::args::DataArgs;
use crate::verbs::znode::args::SetArgs;
use crate::verbs::znode::read;
use crate::workflow::znode::client::ZnodeClient;
use crate::workflow::znode::errors::Action;
use crate::workflow::znode::guards;
use crate::workflow::znode::local_files;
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
    let acl = match &args.acl {
        Some(text) => guards::resolve_acl(client, text, &[]).await?,
        None => vec![Acl::world(Acl::ALL)],
    };
    let data = read_data(&args.data)?;
    guards::require_fit(client, name, data.as_ref().map_or(0, Vec::len)).await?;
    if args.parents {
        client.session().await?;
        guards::require_children_allowed(client, &acl)?;
        client
            .ensure_path(&path.parent().unwrap_or_default(), &acl)
            .await?;
    }
    let sequential = args.sequential;
    let kind = match args.ttl {
        Some(milliseconds) => ZnodeKind::Ttl {
            sequential,
            milliseconds,
        },
        None if args.container => ZnodeKind::Container,
        None => ZnodeKind::Persistent { sequential },
    };
    let created = client
        .request(Action::Create, &path, async |it, path| {
            it.create_with(path, data.as_deref(), &acl, kind).await
        })
        .await?;
    if args.acl.is_none() {
        guards::warn_of_open_acl(client);
    }
    print_result(
        client,
        &ZnodePath::from_server(created),
        "created",
        &args.output,
    )
    .await
}

pub(super) async fn set(client: &mut ZnodeClient<'_>, args: &SetArgs) -> Result<(), Error> {
    guards::refuse_reserved(&args.path)?;
    let data = read_data(&args.data)?;
    if data.is_none() && !args.null {
        return Err(Error::new(Kind::Usage, "the data is missing")
            .hint("give DATA, -f FILE, - for standard input, or --null"));
    }
    if data.as_ref().is_some_and(Vec::is_empty)
        && args.data.data.as_ref().is_some_and(|it| it == "-")
    {
        client
            .context
            .ui
            .warning("standard input was empty, so the new data is empty");
    }
    let stat = store(
        client,
        &args.path,
        data.as_deref(),
        args.version.unwrap_or(-1),
    )
    .await?;
    print_result(
        client,
        &args.path,
        &format!("updated to version {}", stat.version),
        &args.output,
    )
    .await
}

pub(super) async fn store(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    data: Option<&[u8]>,
    version: i32,
) -> Result<Stat, Error> {
    guards::require_fit(client, path.as_str(), data.map_or(0, <[u8]>::len)).await?;
    client
        .request(Action::Write, path, async |it, path| {
            it.set_data_or_null(path, data, version).await
        })
        .await
}

fn read_data(args: &DataArgs) -> Result<Option<Vec<u8>>, Error> {
    match (&args.data, &args.filename) {
        (Some(data), _) if data == "-" => local_files::read(Path::new(data)).map(Some),
        (Some(data), _) => Ok(Some(data.as_encoded_bytes().to_vec())),
        (None, file) => file.as_deref().map(local_files::read).transpose(),
    }
}

async fn print_result(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    outcome: &str,
    format: &Format,
) -> Result<(), Error> {
    match format {
        Format::Table | Format::Wide => client.report(&format!("znode {path} {outcome}")),
        Format::Name => client.report(path.as_str()),
        _ => read::print(client, path, format).await.map_err(|error| {
            error.hint(format!(
                "znode {path} was {outcome}; only reading it back failed"
            ))
        }),
    }
}
