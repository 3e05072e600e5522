//! Builds the document that `top` prints, with its warnings and its default sort order.
//! `items` defines the rows and cells.

pub(crate) mod items;

use schemars::JsonSchema;
use serde::Serialize;

use crate::ensemble::Observed;
use crate::ensemble::load_sample::Breakdown;
use crate::ensemble::load_sample::LoadInterval;
use crate::ensemble::load_sample::LoadSamples;
use crate::tools::view::top::items::TopCell;
use crate::tools::view::top::items::TopItem;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::View;
use crate::view::API_VERSION;

/// The load on an ensemble between two samples.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "EnsembleLoad", deny_unknown_fields)]
pub(crate) struct TopView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "EnsembleLoad"))]
    kind: &'static str,
    /// The ensemble's name.
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// What the items stand for.
    pub(crate) by: Breakdown,
    /// The servers by id, or the busiest clients or znodes first.
    pub(crate) items: Vec<TopItem>,
    /// The reasons why the items may be incomplete.
    pub(crate) warnings: Vec<String>,
}

impl TopView {
    pub(crate) fn new(
        seen: &Observed,
        by: Breakdown,
        before: &LoadSamples,
        after: &LoadSamples,
    ) -> Self {
        let warnings = after.iter().filter_map(|(id, sample)| match sample {
            Err(why) => Some(format!("server {id}: {why}")),
            Ok(it) if by == Breakdown::Path && it.metric("uptime").is_none() => {
                Some(format!("server {id}: traffic by znode needs ZooKeeper 3.6"))
            }
            Ok(it) => {
                let interval = before
                    .get(id)?
                    .as_ref()
                    .ok()
                    .and_then(|before| LoadInterval::new(before, it));
                interval.is_none().then(|| {
                    format!(
                        "server {id}: its rates are unknown, because it did not serve or answer \
                         throughout the interval"
                    )
                })
            }
        });
        Self {
            api_version: API_VERSION,
            kind: "EnsembleLoad",
            name: seen.name.to_string(),
            namespace: seen.namespace.clone(),
            by,
            items: items::between(by, before, after),
            warnings: warnings.collect(),
        }
    }

    /// Sorts by a column: numbers in descending order, and text in ascending order.
    pub(crate) fn sort(&mut self, column: usize) {
        let mut rows: Vec<(TopCell, TopItem)> = self
            .items
            .drain(..)
            .map(|it| (it.cells().into_iter().nth(column).unwrap_or_default(), it))
            .collect();
        rows.sort_by(|((a_text, a), _), ((b_text, b), _)| {
            b.unwrap_or(f64::MIN)
                .total_cmp(&a.unwrap_or(f64::MIN))
                .then_with(|| a_text.cmp(b_text))
        });
        self.items.extend(rows.into_iter().map(|(_, item)| item));
    }
}

pub(crate) fn default_sort_column(by: Breakdown) -> usize {
    if by == Breakdown::Server {
        0
    } else {
        items::columns(by).1
    }
}

impl View for TopView {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(items::columns(self.by).0);
        for item in &self.items {
            table.row(item.cells().into_iter().map(|(text, _)| Cell::new(text)));
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.items.iter().map(TopItem::key).collect()
    }
}
