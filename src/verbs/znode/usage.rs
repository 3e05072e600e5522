//! `znode du`: prints the sizes in a subtree, which `znode::workflow::usage` measures. It has the
//! default number of rows without `--top`.

use crate::engine::plan_output::print_view;
use crate::error::Error;
use crate::ui::Format;
use crate::ui::format::json_stream;
use crate::verbs::znode::args::UsageArgs;
use crate::verbs::znode::list::note_walk;
use crate::znode::view::usage::UsageView;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::usage::measure;

/// The number of subtrees in a table, without `--top`.
const TABLE_ROWS: usize = 20;

pub(super) async fn run(client: &mut ZnodeClient<'_>, args: &UsageArgs) -> Result<(), Error> {
    let (ui, path) = (client.context.ui, &args.path);
    let (mut usage, refusals, was_walked) = measure(client, path, args.source).await?;
    let all = usage.children.len();
    let shown = args
        .top
        .or(args.output.is_human_readable().then_some(TABLE_ROWS))
        .filter(|it| *it != 0)
        .unwrap_or(all);
    usage.children.truncate(shown);
    let view = UsageView::new(usage, refusals.count);
    match &args.output {
        Format::Json => json_stream::json(ui, &view)?,
        format => print_view(client.context, format, &view)?,
    }
    if shown < all {
        ui.status(&format!(
            "these are the {shown} largest of {all} subtrees; --top 0 shows all"
        ));
    }
    if was_walked {
        note_walk(ui, &args.output);
    }
    refusals.report(client).await
}
