//! `znode get`, `stat` and `watch`: print a znode or its changes.

use crate::engine::plan_output::print_view;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::ui::Format;
use crate::ui::format::serialize;
use crate::ui::terminal::escape;
use crate::verbs::znode::args::ReadArgs;
use crate::verbs::znode::args::WatchArgs;
use crate::znode::view::detail::ZnodeView;
use crate::znode::view::event::EventView;
use crate::znode::view::owner::describe_owner;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::owners;
use crate::znode::workflow::watch::follow;
use crate::zookeeper::message::stat_and_acl::Stat;

pub(super) async fn get(client: &mut ZnodeClient<'_>, args: &ReadArgs) -> Result<(), Error> {
    if !args.output.is_human_readable() {
        return stat(client, args).await;
    }
    let (data, stat) = client.data(&args.path).await?;
    print_data(client, data.as_deref(), &stat).await
}

pub(super) async fn print_data(
    client: &ZnodeClient<'_>,
    data: Option<&[u8]>,
    stat: &Stat,
) -> Result<(), Error> {
    let ui = client.context.ui;
    match data {
        data if !ui.stdout_is_terminal() => {
            let data = data.unwrap_or_default();
            // A script's next output would continue the line.
            let is_open = client.is_in_shell() && !data.ends_with(b"\n");
            ui.bytes(&[data, if is_open { b"\n" } else { b"" }].concat())?;
        }
        None => ui.status("the data is null"),
        Some([]) => ui.status("the data is empty"),
        Some(data) => {
            ui.data(&(escape::binary(data.strip_suffix(b"\n").unwrap_or(data)) + "\n"))?;
        }
    }
    if let Some(session) = stat.session().filter(|_| !ui.options.quiet) {
        let owners = owners::look_up(client.context, &client.seen, [session].into()).await;
        ui.status(&format!("ephemeral: {}", describe_owner(session, &owners)));
    }
    Ok(())
}

pub(super) async fn stat(client: &mut ZnodeClient<'_>, args: &ReadArgs) -> Result<(), Error> {
    print(client, &args.path, &args.output).await
}

pub(super) async fn print(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
    format: &Format,
) -> Result<(), Error> {
    let (data, stat) = client.data(path).await?;
    let acl = client
        .session()
        .await?
        .get_acl(path.as_str())
        .await
        .ok()
        .map(|(acl, _)| acl);
    let owners = owners::look_up(
        client.context,
        &client.seen,
        stat.session().into_iter().collect(),
    )
    .await;
    print_view(
        client.context,
        format,
        &ZnodeView::new(path, data, &stat, acl, &owners),
    )
}

pub(super) async fn watch(client: &mut ZnodeClient<'_>, args: &WatchArgs) -> Result<(), Error> {
    if !matches!(args.output, Format::Table | Format::Json) {
        return Err(args.output.unsupported_error("json").into());
    }
    let (ui, path) = (client.context.ui, &args.path);
    let print = |event: EventView| -> Result<(), Error> {
        Ok(ui.data(&match args.output {
            Format::Json => serialize::json_line(&event)?,
            _ => event.line(),
        })?)
    };
    follow(client, path, args.recursive, args.data, &print).await
}
