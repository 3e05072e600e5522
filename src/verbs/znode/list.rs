//! `znode ls`, `tree` and `find`: print the znodes of a subtree.

use crate::engine::plan_output::print_view;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::ui::Format;
use crate::ui::Ui;
use crate::ui::format::json_stream;
use crate::ui::format::units;
use crate::ui::terminal::escape;
use crate::verbs::znode::args::FindArgs;
use crate::verbs::znode::args::ListArgs;
use crate::verbs::znode::args::SortKey;
use crate::verbs::znode::args::TreeArgs;
use crate::znode::view::list::ZnodeList;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::find::Search;
use crate::znode::workflow::find::search;
use crate::znode::workflow::owners;
use crate::znode::workflow::subtree_reader::WalkOptions;
use crate::znode::workflow::subtree_reader::note_not_atomic;
use crate::znode::workflow::subtree_reader::read_subtree;
use crate::zookeeper::message::stat_and_acl::Stat;

/// Prints lines as they come. Only a pipe is buffered, because it may get millions.
struct LinePrinter<'a> {
    ui: &'a Ui,
    buffer: String,
    capacity: usize,
}

impl<'a> LinePrinter<'a> {
    fn new(ui: &'a Ui) -> Self {
        Self {
            ui,
            buffer: String::new(),
            capacity: if ui.stdout_is_terminal() { 0 } else { 8 << 10 },
        }
    }

    fn print(&mut self, line: &str) -> Result<(), Error> {
        self.buffer.extend([&escape::name(line), "\n"]);
        if self.capacity < self.buffer.len() {
            self.flush()
        } else {
            Ok(())
        }
    }

    fn flush(&mut self) -> Result<(), Error> {
        Ok(self.ui.data(&std::mem::take(&mut self.buffer))?)
    }
}

fn max_depth(args: &TreeArgs) -> usize {
    args.depth.map_or(usize::MAX, |it| it.get() as usize)
}

pub(super) async fn ls(client: &mut ZnodeClient<'_>, args: &ListArgs) -> Result<(), Error> {
    if !is_one_list(args) {
        return list(client, &args.tree, is_recursive(args), args.sort_by).await;
    }
    let (mut lines, path) = (LinePrinter::new(client.context.ui), &args.tree.path);
    for name in client.children(path).await? {
        lines.print(&match args.tree.output {
            Format::Name => format!("{}/{name}", path.prefix()),
            _ => name,
        })?;
    }
    lines.flush()
}

/// Whether the command prints only the names of one znode's children, in their order.
pub(super) fn is_one_list(args: &ListArgs) -> bool {
    !is_recursive(args)
        && args.sort_by.is_none()
        && matches!(args.tree.output, Format::Table | Format::Name)
}

fn is_recursive(args: &ListArgs) -> bool {
    args.recursive || args.tree.depth.is_some()
}

async fn list(
    client: &mut ZnodeClient<'_>,
    args: &TreeArgs,
    is_recursive: bool,
    sort_by: Option<SortKey>,
) -> Result<(), Error> {
    let ui = client.context.ui;
    let prints_names = matches!(args.output, Format::Table | Format::Name);
    let options = WalkOptions {
        max_depth: if is_recursive { max_depth(args) } else { 1 },
        names_suffice: prints_names && sort_by.is_none_or(|it| it == SortKey::Sequence),
        ..WalkOptions::new(ui)
    };
    let (mut lines, mut znodes) = (LinePrinter::new(ui), Vec::new());
    let refusals = read_subtree(
        client,
        &args.path,
        &options,
        &mut |znode| match args.output {
            _ if znode.depth == 0 => Ok(()),
            _ if prints_names && sort_by.is_none() => lines.print(znode.path.as_str()),
            _ => {
                znodes.push((znode.path, znode.stat));
                Ok(())
            }
        },
    )
    .await?;
    if let Some(key) = sort_by {
        znodes.sort_by_key(|(path, stat)| sort_value(key, path, stat.as_ref()).unwrap_or(i64::MAX));
    }
    if prints_names {
        let prints_paths = is_recursive || matches!(args.output, Format::Name);
        for (path, _) in &znodes {
            lines.print(if prints_paths {
                path.as_str()
            } else {
                path.name()
            })?;
        }
        lines.flush()?;
    } else {
        print_details(client, znodes, refusals.count, &args.output).await?;
    }
    if is_recursive {
        note_walk(ui, &args.output);
    }
    refusals.report(client).await
}

/// Returns `None` for a znode without a sequence number, or one that may not be read.
fn sort_value(key: SortKey, path: &ZnodePath, stat: Option<&Stat>) -> Option<i64> {
    Some(match key {
        SortKey::Sequence => {
            let digits = path.name().get(path.name().len().checked_sub(10)?..)?;
            digits.parse::<u32>().ok()?.into()
        }
        SortKey::Created => stat?.czxid,
        SortKey::Modified => stat?.mzxid,
        SortKey::Size => stat?.data_length.into(),
        SortKey::Children => stat?.num_children.into(),
    })
}

async fn print_details(
    client: &mut ZnodeClient<'_>,
    znodes: Vec<(ZnodePath, Option<Stat>)>,
    refused: u64,
    format: &Format,
) -> Result<(), Error> {
    client.close().await;
    let owners = owners::look_up(
        client.context,
        &client.seen,
        znodes
            .iter()
            .filter_map(|(_, stat)| stat.as_ref()?.session())
            .collect(),
    )
    .await;
    let (ui, view) = (client.context.ui, ZnodeList::new(znodes, &owners, refused));
    match format {
        Format::Json => Ok(json_stream::json(ui, &view)?),
        Format::Wide => Ok(ui.lines(view.table_lines().skip(usize::from(!ui.headers())))?),
        _ => print_view(client.context, format, &view),
    }
}

pub(super) async fn tree(client: &mut ZnodeClient<'_>, args: &TreeArgs) -> Result<(), Error> {
    if !args.output.is_human_readable() {
        return list(client, args, true, None).await;
    }
    let (ui, is_wide) = (client.context.ui, matches!(args.output, Format::Wide));
    let options = WalkOptions {
        max_depth: max_depth(args),
        names_suffice: !is_wide,
        ..WalkOptions::new(ui)
    };
    let (mut lines, mut indents) = (LinePrinter::new(ui), Vec::<&str>::new());
    let refusals = read_subtree(client, &args.path, &options, &mut |znode| {
        let (branch, indent, name) = match (znode.depth, znode.is_last) {
            (0, _) => ("", "", znode.path.as_str()),
            (_, true) => ("└── ", "    ", znode.path.name()),
            (_, false) => ("├── ", "│   ", znode.path.name()),
        };
        let details = match znode.stat {
            _ if znode.is_refused => " [not readable]".to_owned(),
            Some(stat) if is_wide => format!(
                " [{}, version {}{}]",
                units::size(stat.size()),
                stat.version,
                stat.session().map_or("", |_| ", ephemeral")
            ),
            _ => String::new(),
        };
        indents.truncate(znode.depth);
        lines.print(&format!("{}{branch}{name}{details}", indents.concat()))?;
        indents.push(indent);
        Ok(())
    })
    .await?;
    lines.flush()?;
    note_walk(ui, &args.output);
    refusals.report(client).await
}

pub(super) async fn find(client: &mut ZnodeClient<'_>, args: &FindArgs) -> Result<(), Error> {
    let (ui, tree) = (client.context.ui, &args.tree);
    let paths_suffice = matches!(tree.output, Format::Table | Format::Name);
    let (mut lines, mut details) = (LinePrinter::new(ui), Vec::new());
    let mut found = |path: ZnodePath, stat: Stat| {
        if paths_suffice {
            return lines.print(path.as_str());
        }
        details.push((path, Some(stat)));
        Ok(())
    };
    let options = Search {
        path: &tree.path,
        max_depth: max_depth(tree),
        filters: &args.filters,
        source: args.source,
    };
    let (refusals, was_walked) = search(client, &options, &mut found).await?;
    lines.flush()?;
    if !paths_suffice {
        print_details(client, details, refusals.count, &tree.output).await?;
    }
    if was_walked {
        note_walk(ui, &tree.output);
    }
    refusals.report(client).await
}

/// Adds the caveat of a walk to the details of `-o wide`.
pub(super) fn note_walk(ui: &Ui, format: &Format) {
    if matches!(format, Format::Wide) {
        note_not_atomic(ui);
    }
}
