//! The refreshing view of `top`: its keys and their help line, its sort order, and the length of
//! each row's history.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::engine::Context;
use crate::ensemble::formatting::count;
use crate::ensemble::load_sample::Breakdown;
use crate::error::Error;
use crate::error::Exit;
use crate::tools::view::top::TopView;
use crate::tools::view::top::default_sort_column;
use crate::tools::view::top::items;
use crate::ui::live_table::LiveContent;
use crate::ui::live_table::LiveInput;
use crate::ui::live_table::LiveTable;
use crate::verbs::top::meter::LoadMeter;

const HELP: &str = "s servers   c clients   p paths   ←→ sort   r reverse   ↑↓ scroll   q quit";

/// The number of values in a history.
const HISTORY: usize = 60;

struct State {
    by: Breakdown,
    column: usize,
    is_reversed: bool,
    view: Option<TopView>,
    /// Each row's activity in hundredths, the newest first.
    histories: BTreeMap<String, Vec<u64>>,
}

pub(super) async fn run(
    context: &Context<'_>,
    meter: &mut LoadMeter<'_>,
    by: Breakdown,
    column: usize,
) -> Result<Exit, Error> {
    let interval = meter.interval;
    let mut state = State::new(by, column);
    let mut screen = LiveTable::open(context.ui)?;
    loop {
        let by = state.by;
        let mut refresh = Box::pin(meter.next(by, state.column));
        while state.by == by {
            screen.draw(&state.content(interval))?;
            tokio::select! {
                view = &mut refresh => {
                    state.record(view?);
                    break;
                }
                input = screen.input() => match input? {
                    LiveInput::Key('q') => return Ok(Exit::Success),
                    LiveInput::Interrupt => return Ok(Exit::Interrupted),
                    LiveInput::Key(key) => state.press(key),
                    LiveInput::Redraw => {}
                },
            }
        }
    }
}

impl State {
    fn new(by: Breakdown, column: usize) -> Self {
        Self {
            by,
            column,
            is_reversed: false,
            view: None,
            histories: BTreeMap::new(),
        }
    }

    fn press(&mut self, key: char) {
        let columns = items::columns(self.by).0.len();
        match key {
            '<' => self.column = (self.column + columns - 1) % columns,
            '>' => self.column = (self.column + 1) % columns,
            'r' => self.is_reversed = !self.is_reversed,
            's' => self.switch(Breakdown::Server),
            'c' => self.switch(Breakdown::Client),
            'p' => self.switch(Breakdown::Path),
            _ => {}
        }
    }

    fn switch(&mut self, by: Breakdown) {
        if by != self.by {
            *self = Self::new(by, default_sort_column(by));
        }
    }

    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the cast saturates"
    )]
    fn record(&mut self, view: TopView) {
        let (_, activity) = items::columns(self.by);
        let mut previous = std::mem::take(&mut self.histories);
        // The first view has no rates.
        for item in view.items.iter().filter(|_| self.view.is_some()) {
            let mut history = previous.remove(&item.key()).unwrap_or_default();
            history.insert(0, (100.0 * item.cells()[activity].1.unwrap_or(0.0)) as u64);
            history.truncate(HISTORY);
            self.histories.insert(item.key(), history);
        }
        self.view = Some(view);
    }

    fn content(&mut self, interval: Duration) -> LiveContent {
        let mut content = LiveContent {
            title: "measuring…".to_owned(),
            headers: items::columns(self.by).0,
            sorted_column: self.column,
            help: HELP,
            ..LiveContent::default()
        };
        let Some(view) = &mut self.view else {
            return content;
        };
        view.sort(self.column);
        let noun = match self.by {
            Breakdown::Server => "server",
            Breakdown::Client => "client",
            Breakdown::Path => "top-level znode",
        };
        content.title = format!(
            "ensemble {} in namespace {} · {} · every {interval:?}",
            view.name,
            view.namespace,
            if view.items.is_empty() {
                format!("by {noun}")
            } else {
                count(view.items.len(), noun)
            }
        );
        content.notes.clone_from(&view.warnings);
        content.rows = view
            .items
            .iter()
            .map(|it| {
                (
                    it.cells().into_iter().map(|(text, _)| text).collect(),
                    self.histories.get(&it.key()).cloned().unwrap_or_default(),
                )
            })
            .collect();
        if self.is_reversed {
            content.rows.reverse();
            content.title += " · reversed";
        }
        content
    }
}
