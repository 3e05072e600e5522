//! Terminal output. This is the only module that prints: data goes to stdout, and everything else
//! to stderr.
//!
//! Start with `terminal` ([`Ui`]), then `format` (the `-o` formats and `format::render`) and
//! `terminal::progress`. All of them sanitise text with `terminal::escape`.

pub(crate) mod format;
pub(crate) mod line_editor;
pub(crate) mod live_table;
pub(crate) mod terminal;

pub(crate) use format::Format;
pub(crate) use format::FormatError;
pub(crate) use format::render::TextOptions;
pub(crate) use format::render::View;
pub(crate) use format::render::render;
pub(crate) use format::serialize::RenderError;
pub(crate) use format::sort_by::SortBy;
pub(crate) use format::sort_by::SortError;
pub(crate) use format::spelling::nearest;
pub(crate) use format::table::Cell;
pub(crate) use format::table::Table;
pub(crate) use format::table::Tone;
pub(crate) use terminal::PromptError;
pub use terminal::Ui;
pub(crate) use terminal::UiError;
pub(crate) use terminal::UiOptions;
pub(crate) use terminal::color::ColorChoice;
pub(crate) use terminal::progress::Line;
pub(crate) use terminal::progress::Progress;
pub use terminal::test_capture::Capture;
