//! The lines that name the root cause of an incident and the next step.

use crate::plan::incident::next_step::Action;
use crate::plan::incident::next_step::NextStep;
use crate::ui::TextOptions;
use crate::ui::format::wrap;
use crate::view::log_json_and_excerpts::finding_details;

pub(super) fn lines(step: Option<&NextStep>, look: TextOptions) -> String {
    let Some(step) = step else {
        return String::new();
    };
    let prose = |label: &str, text| wrap::prose(label, &" ".repeat(label.len()), text, look.width);
    let command = |it: &Action| finding_details("  ", it.command.as_deref(), &[], look);
    let mut text = prose("cause: ", &step.cause);
    text.extend([
        prose("next: ", &step.action.description),
        command(&step.action),
    ]);
    if let Some(other) = &step.alternative {
        text.extend([prose("otherwise: ", &other.description), command(other)]);
    }
    text
}
