//! Tables in kubectl's style: upper-case headers, three-space gutters, no borders, no trailing
//! spaces. This is the only user of `comfy_table`.

use anstyle::AnsiColor;
use anstyle::Style;
use comfy_table::ColumnConstraint;
use comfy_table::Width;
use unicode_width::UnicodeWidthStr as _;

use crate::ui::terminal::escape;

/// The minimum width of a column including its gutter (`minwidth` in kubectl's tabwriter).
const MIN_COLUMN_WIDTH: u16 = 6;
/// The gutter width (`padding` in kubectl's tabwriter).
const GUTTER: u16 = 3;

/// Headers and rows. All text is escaped on insertion.
#[derive(Clone, Debug, Default)]
pub(crate) struct Table {
    headers: Vec<String>,
    rows: Vec<Vec<Cell>>,
    /// The number of leading columns that identify a row.
    keys: usize,
}

/// A table cell: non-empty text and a colour.
#[derive(Clone, Debug)]
pub(crate) struct Cell {
    text: String,
    tone: Tone,
}

/// The meaning of a colour. The text must convey the same meaning without it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tone {
    /// No colour.
    #[default]
    Plain,
    /// Green.
    Good,
    /// Yellow.
    Warning,
    /// Red.
    Bad,
}

/// The colour and width settings for rendering a table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TableStyle {
    pub(crate) color: bool,
    /// The terminal width, or `None` for no limit.
    pub(crate) width: Option<usize>,
}

impl From<bool> for TableStyle {
    /// Creates a style without a width limit.
    fn from(color: bool) -> Self {
        Self { color, width: None }
    }
}

impl Table {
    /// Creates an empty table with the headers in upper case.
    pub(crate) fn new<S: AsRef<str>>(heads: impl IntoIterator<Item = S>) -> Self {
        Self::verbatim(heads.into_iter().map(|head| head.as_ref().to_uppercase()))
    }

    /// Creates an empty table without changing the headers' case.
    pub(crate) fn verbatim<S: AsRef<str>>(heads: impl IntoIterator<Item = S>) -> Self {
        let shown = |head: S| escape::cell(head.as_ref());
        Self {
            headers: heads.into_iter().map(shown).collect(),
            ..Self::default()
        }
    }

    /// Marks the first `keys` columns as identifying a row. Columns that do not fit the terminal
    /// move to a table below, which repeats the keys.
    #[must_use]
    pub(crate) fn with_key_columns(self, keys: usize) -> Self {
        Self { keys, ..self }
    }

    /// Splits the table before `column`, repeating the key columns in the second half.
    pub(crate) fn split_at(&self, column: usize) -> [Self; 2] {
        [
            self.select_columns(|it| it < column),
            self.select_columns(|it| it < self.keys || column <= it),
        ]
    }

    fn select_columns(&self, is_kept: impl Fn(usize) -> bool) -> Self {
        let kept = || (0..self.headers.len()).filter(|it| is_kept(*it));
        let cells = |row: &Vec<Cell>| kept().filter_map(|it| row.get(it).cloned()).collect();
        Self {
            headers: kept().map(|it| self.headers[it].clone()).collect(),
            rows: self.rows.iter().map(cells).collect(),
            keys: self.keys,
        }
    }

    /// Adds a row, which must have one cell per header.
    pub(crate) fn row(&mut self, cells: impl IntoIterator<Item = Cell>) {
        self.rows.push(cells.into_iter().collect());
    }

    /// Renders the table, ending each line with a newline. A table that is too wide gets narrower
    /// gutters or is split; no column is dropped.
    pub(crate) fn render(&self, headers: bool, paper: impl Into<TableStyle>) -> String {
        let paper = paper.into();
        if let Some(lines) = self.layout_within(headers, paper.width) {
            return self.painted(&lines, headers, paper.color);
        }
        let columns = (self.keys + 1..self.headers.len()).filter(|_| headers && 0 < self.keys);
        let mut halves = columns.rev().map(|column| self.split_at(column));
        match halves.find(|[first, _]| first.layout_within(headers, paper.width).is_some()) {
            Some(halves) => halves.map(|it| it.render(headers, paper)).join("\n"),
            None => self.painted(&self.layout(headers, 1), headers, paper.color),
        }
    }

    /// Lays out the table with the widest gutter that fits.
    fn layout_within(&self, headers: bool, width: Option<usize>) -> Option<Vec<String>> {
        let fits = |line: &String| width.is_none_or(|width| line.chars().count() <= width);
        let mut layouts = (1..=GUTTER).rev().map(|it| self.layout(headers, it));
        layouts.find(|lines| lines.iter().all(fits))
    }

    fn painted(&self, lines: &[String], headers: bool, color: bool) -> String {
        let heads = usize::from(headers);
        let mut shown = String::new();
        for (number, line) in lines.iter().enumerate() {
            match number.checked_sub(heads).and_then(|row| self.rows.get(row)) {
                Some(cells) if color => shown.push_str(&paint(line, cells)),
                _ => shown.push_str(line),
            }
            shown.push('\n');
        }
        shown
    }

    fn layout(&self, headers: bool, gutter: u16) -> Vec<String> {
        let mut table = comfy_table::Table::new();
        table.load_style(comfy_table::presets::NOTHING);
        if headers {
            table.set_header(&self.headers);
        }
        for row in &self.rows {
            table.add_row(row.iter().map(|cell| &cell.text));
        }
        for column in table.column_iter_mut() {
            column.set_padding((0, gutter));
            column.set_constraint(ColumnConstraint::LowerBoundary(Width::Fixed(
                MIN_COLUMN_WIDTH,
            )));
        }
        let lines = table.lines();
        lines.map(|line| line.trim_end().to_owned()).collect()
    }
}

/// Lays out plain rows lazily, as [`Table::render`] does for a pipe. `rows` starts with the
/// headers, and is traversed twice.
pub(crate) fn lines<const N: usize>(
    rows: impl Iterator<Item = [String; N]> + Clone,
) -> impl Iterator<Item = String> {
    let rows = rows.map(|row| row.map(measured));
    let widths = rows
        .clone()
        .fold([usize::from(MIN_COLUMN_WIDTH); N], |widths, row| {
            std::array::from_fn(|column| widths[column].max(row[column].1 + usize::from(GUTTER)))
        });
    rows.map(move |row| {
        let mut line = String::with_capacity(widths.iter().sum());
        for ((text, used), width) in row.iter().zip(widths) {
            line.push_str(text);
            line.extend(std::iter::repeat_n(' ', width - used));
        }
        line.truncate(line.trim_end().len());
        line + "\n"
    })
}

/// Returns the text as a cell shows it, and its width. Most cells need no escaping.
fn measured(text: String) -> (String, usize) {
    if !text.is_empty() && text.bytes().all(|it| it.is_ascii_graphic()) {
        let width = text.len();
        return (text, width);
    }
    let text = Cell::new(text).text;
    let width = text.width();
    (text, width)
}

impl Cell {
    /// Creates a cell. Empty text is shown as `<none>`.
    pub(crate) fn new(text: impl AsRef<str>) -> Self {
        let text = match escape::cell(text.as_ref()) {
            empty if empty.is_empty() => "<none>".to_owned(),
            text => text,
        };
        let tone = Tone::Plain;
        Self { text, tone }
    }

    /// Creates a cell for an unknown value, shown as `-`.
    pub(crate) fn unknown() -> Self {
        Self::new("-")
    }

    #[must_use]
    pub(crate) fn tone(mut self, tone: Tone) -> Self {
        self.tone = tone;
        self
    }
}

impl<S: AsRef<str>> From<S> for Cell {
    fn from(text: S) -> Self {
        Self::new(text)
    }
}

impl Tone {
    /// Colours `text` if `color` is set.
    pub(crate) fn paint(self, text: &str, color: bool) -> String {
        let style = self.style();
        if color {
            format!("{}{text}{}", style.render(), style.render_reset())
        } else {
            text.to_owned()
        }
    }

    pub(crate) fn style(self) -> Style {
        match self {
            Self::Plain => Style::new(),
            Self::Good => AnsiColor::Green.on_default(),
            Self::Warning => AnsiColor::Yellow.on_default(),
            Self::Bad => AnsiColor::Red.on_default(),
        }
    }
}

/// Colours the cells of a line after layout. Relies on cells being separated only by spaces.
fn paint(line: &str, cells: &[Cell]) -> String {
    let mut painted = String::new();
    let mut rest = line;
    for cell in cells {
        if let Some((gutter, after)) = rest.split_once(&cell.text) {
            let style = cell.tone.style();
            let (on, off) = (style.render(), style.render_reset());
            painted.extend([gutter, &on.to_string(), &cell.text, &off.to_string()]);
            rest = after;
        }
    }
    painted + rest
}

#[cfg(test)]
mod tests;
