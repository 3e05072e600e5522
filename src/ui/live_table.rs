//! Draws the full-screen table of `top`, with a sparkline for each row, and reads key presses.
//! This is the only user of `ratatui`.

use std::io;
use std::io::IsTerminal as _;
use std::time::Duration;

use ratatui::DefaultTerminal;
use ratatui::Frame;
use ratatui::crossterm::event;
use ratatui::crossterm::event::Event;
use ratatui::crossterm::event::KeyCode;
use ratatui::crossterm::event::KeyModifiers;
use ratatui::layout::Constraint;
use ratatui::layout::Layout;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;
use ratatui::widgets::Paragraph;
use ratatui::widgets::RenderDirection;
use ratatui::widgets::Row;
use ratatui::widgets::Sparkline;
use ratatui::widgets::Table;
use unicode_width::UnicodeWidthStr as _;

use crate::ui::Ui;
use crate::ui::UiError;
use crate::ui::format::wrap;
use crate::ui::terminal::escape;

const INPUT_INTERVAL: Duration = Duration::from_millis(50);

/// The columns that the sparklines keep on a narrow terminal.
const MIN_HISTORY_WIDTH: usize = 8;

/// The content of the screen. All text is escaped when it is drawn.
#[derive(Default)]
pub(crate) struct LiveContent {
    pub(crate) title: String,
    pub(crate) headers: &'static [&'static str],
    pub(crate) sorted_column: usize,
    /// Each row's cells, and its history with the newest value first.
    pub(crate) rows: Vec<(Vec<String>, Vec<u64>)>,
    pub(crate) notes: Vec<String>,
    pub(crate) help: &'static str,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LiveInput {
    Key(char),
    Interrupt,
    /// The table was scrolled, or the terminal was resized.
    Redraw,
}

/// Owns the terminal, and restores it when it is dropped.
pub(crate) struct LiveTable {
    terminal: DefaultTerminal,
    first_row: usize,
    has_color: bool,
}

impl LiveTable {
    /// Whether the process has an interactive terminal on which the cursor can move.
    pub(crate) fn is_possible(ui: &Ui) -> bool {
        ui.stdout_is_terminal() && !ui.is_dumb_terminal() && io::stdin().is_terminal()
    }

    pub(crate) fn open(ui: &Ui) -> Result<Self, UiError> {
        let terminal = ratatui::try_init()
            .inspect_err(|_| drop(ratatui::try_restore()))
            .map_err(UiError::Write)?;
        Ok(Self {
            terminal,
            first_row: 0,
            has_color: ui.stdout_color(),
        })
    }

    pub(crate) fn draw(&mut self, content: &LiveContent) -> Result<(), UiError> {
        self.terminal
            .draw(|frame| render(frame, content, &mut self.first_row, self.has_color))
            .map(drop)
            .map_err(UiError::Write)
    }

    /// Waits for input. The left and right arrows arrive as `<` and `>`, and Escape as `q`. It is safe to cancel.
    pub(crate) async fn input(&mut self) -> Result<LiveInput, UiError> {
        while !event::poll(Duration::ZERO).map_err(UiError::Write)? {
            tokio::time::sleep(INPUT_INTERVAL).await;
        }
        let key = match event::read().map_err(UiError::Write)? {
            Event::Key(key) if !key.is_release() => key,
            _ => return Ok(LiveInput::Redraw),
        };
        let rows: isize = match key.code {
            KeyCode::Char('c') if key.modifiers.contains(KeyModifiers::CONTROL) => {
                return Ok(LiveInput::Interrupt);
            }
            KeyCode::Up | KeyCode::Char('k') => -1,
            KeyCode::Down | KeyCode::Char('j') => 1,
            KeyCode::PageUp => -20,
            KeyCode::PageDown => 20,
            KeyCode::Left => return Ok(LiveInput::Key('<')),
            KeyCode::Right => return Ok(LiveInput::Key('>')),
            KeyCode::Esc => return Ok(LiveInput::Key('q')),
            KeyCode::Char(letter) => return Ok(LiveInput::Key(letter)),
            _ => 0,
        };
        self.first_row = self.first_row.saturating_add_signed(rows);
        Ok(LiveInput::Redraw)
    }
}

impl Drop for LiveTable {
    fn drop(&mut self) {
        drop(ratatui::try_restore());
    }
}

fn length(cells: usize) -> Constraint {
    Constraint::Length(u16::try_from(cells).unwrap_or(u16::MAX))
}

fn render(frame: &mut Frame<'_>, content: &LiveContent, first_row: &mut usize, has_color: bool) {
    let color = |style: Style| if has_color { style } else { Style::new() };
    let bold = Style::new().bold();
    let notes: String = content
        .notes
        .iter()
        .map(|it| wrap::prose("", "  ", it, Some(frame.area().width.into())))
        .collect();
    let note_lines = notes
        .lines()
        .count()
        .min(usize::from(frame.area().height / 3));
    let [title, body, notes_area, help] = Layout::vertical([
        length(2),
        Constraint::Fill(1),
        length(note_lines),
        length(1),
    ])
    .areas(frame.area());
    frame.render_widget(Line::styled(escape::line(&content.title), bold), title);
    frame.render_widget(
        Paragraph::new(notes).style(color(Style::new().yellow())),
        notes_area,
    );
    frame.render_widget(Line::styled(content.help, Style::new().dim()), help);

    let visible = usize::from(body.height.saturating_sub(1));
    *first_row = content.rows.len().saturating_sub(visible).min(*first_row);
    let rows = || content.rows.iter().skip(*first_row).take(visible);
    let cells: Vec<Vec<String>> = rows()
        .map(|(cells, _)| cells.iter().map(|it| escape::name(it)).collect())
        .collect();
    let (widths, gutter) = column_widths(content.headers, &cells, body.width.into());
    let [table, history] = Layout::horizontal([
        length(widths.iter().map(|it| it + usize::from(gutter)).sum()),
        Constraint::Fill(1),
    ])
    .areas(body);
    let headers = content.headers.iter().enumerate().map(|(column, it)| {
        Line::styled(
            *it,
            if column == content.sorted_column {
                bold.reversed()
            } else {
                bold
            },
        )
    });
    let fitted = cells.iter().map(|row| {
        Row::new(
            row.iter()
                .zip(&widths)
                .map(|(text, width)| shorten(text, *width)),
        )
    });
    frame.render_widget(
        Table::new(fitted, widths.iter().copied().map(length))
            .header(Row::new(headers))
            .column_spacing(gutter),
        table,
    );
    frame.render_widget(Line::styled("HISTORY", bold), history);
    for ((_, values), line) in rows().zip(history.rows().skip(1)) {
        let area = Rect {
            width: line
                .width
                .min(u16::try_from(values.len()).unwrap_or(u16::MAX)),
            ..line
        };
        let shown = &values[..area.width.into()];
        // The headroom keeps the bars of neighbouring rows apart.
        let max = shown.iter().max().map_or(0, |it| it.saturating_add(it / 4));
        frame.render_widget(
            Sparkline::default()
                .data(shown)
                .max(max)
                .direction(RenderDirection::RightToLeft)
                .style(color(Style::new().green())),
            area,
        );
    }
}

/// Returns the widths and the gutter. On a narrow terminal, the gutters shrink first, and then the widest column.
fn column_widths(headers: &[&str], rows: &[Vec<String>], available: usize) -> (Vec<usize>, u16) {
    let mut widths: Vec<usize> = headers
        .iter()
        .enumerate()
        .map(|(column, header)| {
            rows.iter()
                .filter_map(|it| it.get(column))
                .map(|it| it.width())
                .fold(header.len(), usize::max)
        })
        .collect();
    let fits = |widths: &[usize], gutter: u16| {
        widths
            .iter()
            .map(|it| it + usize::from(gutter))
            .sum::<usize>()
            + MIN_HISTORY_WIDTH
            <= available
    };
    let gutter = (2..=3).rev().find(|it| fits(&widths, *it)).unwrap_or(1);
    // Numbers are never this wide, so only names are shortened.
    while !fits(&widths, gutter)
        && let Some(widest @ 14..) = widths.iter_mut().max()
    {
        *widest -= 1;
    }
    // A clipped number would be a wrong one.
    while 1 < widths.len() && available < widths.iter().map(|it| it + usize::from(gutter)).sum() {
        widths.pop();
    }
    (widths, gutter)
}

/// Drops the middle of a name, because the pods of a workload differ at the end.
fn shorten(text: &str, width: usize) -> String {
    let letters: Vec<char> = text.chars().collect();
    if letters.len() <= width {
        return text.to_owned();
    }
    let tail = width.saturating_sub(1) / 2;
    letters[..width / 2]
        .iter()
        .chain(&['…'])
        .chain(&letters[letters.len() - tail..])
        .collect()
}
