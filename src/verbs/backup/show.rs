//! `backup show`: prints a znode of a backup and its subtree. Holds only that znode and its
//! children's names in memory.

use std::collections::HashMap;

use crate::archive::input_source::BackupSource;
use crate::archive::manifest::Manifest;
use crate::archive::reader;
use crate::backup::view::ContentsView;
use crate::ensemble::suggestion::command;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Format;
use crate::ui::Ui;
use crate::ui::format::json_stream;
use crate::ui::format::serialize;
use crate::ui::render;
use crate::ui::terminal::escape;
use crate::verbs::backup::args::ShowArgs;
use crate::view::subtree_usage::NodeView;
use crate::view::subtree_usage::SubtreeSizes;
use crate::view::subtree_usage::SubtreeUsage;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::snapshot::tree_records::Part;
use crate::zookeeper::snapshot::znode::StoredZnode;

/// Longer child lists are printed in chunks of this size.
const PAGE: usize = 10_000;

struct RequestedZnode {
    node: StoredZnode,
    /// `None` if the ACL is missing from the file.
    acl: Option<Vec<Acl>>,
    manifest: Option<Manifest>,
}

pub(super) fn show(ui: &Ui, file: &BackupSource, args: &ShowArgs) -> Result<(), Error> {
    let path = args.path.as_deref().unwrap_or_default();
    if args.tree {
        return tree(ui, file, path);
    }
    if args.path.is_some() && !args.children && args.output.is_none() {
        let found = walk(ui, file, path, |_| {})?;
        return Ok(ui.bytes(&found.node.data.unwrap_or_default())?);
    }
    let mut sizes = SubtreeSizes::default();
    let RequestedZnode {
        node,
        acl,
        manifest,
    } = walk(ui, file, path, |node| sizes.count(node))?;
    let format = args.output.as_ref().unwrap_or(&Format::Table);
    if format.is_human_readable()
        && let Some(origin) = manifest.as_ref().and_then(Manifest::origin)
    {
        ui.status(&origin);
    }
    let view = ContentsView::new(
        manifest.map(Into::into),
        SubtreeUsage::new(NodeView::new(&node, acl), sizes),
    );
    print(ui, view, format)
}

fn print(ui: &Ui, mut view: ContentsView, format: &Format) -> Result<(), Error> {
    let is_long = PAGE < view.usage.children.len();
    match format {
        Format::Json => json_stream::json(ui, &view)?,
        Format::Table | Format::Wide if is_long => {
            if matches!(format, Format::Wide) {
                ui.data(&view.heading(ui.table_style().width))?;
            }
            ui.lines(view.usage.table_lines().skip(usize::from(!ui.headers())))?;
        }
        Format::Name => ui.lines(
            view.usage
                .children
                .iter()
                .map(|it| escape::name(&it.path) + "\n"),
        )?,
        Format::Yaml if is_long => {
            let children = std::mem::take(&mut view.usage.children);
            let frame = serialize::yaml(&view)?;
            let (before, after) = frame.split_once("\nchildren: []\n").unwrap_or((&frame, ""));
            ui.data(&format!("{before}\nchildren:\n"))?;
            for page in children.chunks(PAGE) {
                ui.data(&serialize::yaml(&page)?)?;
            }
            ui.data(after)?;
        }
        _ => ui.data(&render(&view, format, ui.headers(), ui.table_style())?)?,
    }
    Ok(())
}

fn tree(ui: &Ui, file: &BackupSource, path: &str) -> Result<(), Error> {
    let mut shown = Ok(());
    walk(ui, file, path, |node| {
        if shown.is_ok() {
            shown = ui.data(&(escape::name(node.name()) + "\n"));
        }
    })?;
    Ok(shown?)
}

/// Visits the znode at `path` and all its descendants.
fn walk(
    ui: &Ui,
    file: &BackupSource,
    path: &str,
    mut visit: impl FnMut(&StoredZnode),
) -> Result<RequestedZnode, Error> {
    let (wanted, mut found) = (path.trim_end_matches('/'), None);
    let mut lists = HashMap::from([(-1, vec![Acl::world(Acl::ALL)])]);
    let summary = reader::scan(ui, file, |part| match part {
        Part::Acl(number, list) => drop(lists.insert(number, list)),
        Part::Node(node) if node.is_within(wanted) => {
            visit(&node);
            found.get_or_insert(node);
        }
        _ => {}
    })?;
    summary.warn(ui);
    let Some(node) = found else {
        let text = format!("{} has no znode {path:?}", file.name());
        let show = command!("kubectl zk backup show {}", file.path.to_string_lossy());
        return Err(
            Error::new(Kind::NotFound, text).hint(format!("to see what it has: {}", show.line()))
        );
    };
    let acl = lists.remove(&node.acl);
    Ok(RequestedZnode {
        node,
        acl,
        manifest: summary.manifest,
    })
}
