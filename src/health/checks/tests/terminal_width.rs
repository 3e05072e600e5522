//! Checks the width of findings on a terminal.

use std::collections::BTreeSet;

use crate::ensemble::Observed;
use crate::health::assess;
use crate::health::rule_outcomes::review;
use crate::plan::incident;
use crate::text::wording::Wording;
use crate::ui::TextOptions;
use crate::ui::View as _;
use crate::ui::format::wrap::Platform;
use crate::view::check::CheckView;
use crate::view::status::EnsembleStatus;

/// Asserts that the findings fit as `status` and `check` render them on each platform. On Windows,
/// only a whole command may be longer, because it could not be pasted otherwise.
pub(super) fn fits_80_columns(seen: &Observed) {
    let (health, wording) = (assess(seen), &Wording::default());
    let status = EnsembleStatus::new(seen, &health, wording);
    let check = CheckView::new(seen, &health.summary, &review(seen), wording);
    let [unix, windows] = [Platform::Unix, Platform::Windows].map(|platform| {
        let look = TextOptions {
            wide: true,
            headers: true,
            color: false,
            width: Some(80),
            platform,
        };
        status.text(look) + &check.text(look)
    });
    let fits = |line: &str| line.chars().count() <= 80;
    assert!(unix.lines().all(fits), "{unix}");
    let step = incident::next_step(seen);
    let actions = step
        .iter()
        .flat_map(|it| it.alternative.iter().chain([&it.action]));
    let steps: Vec<String> = actions
        .filter_map(|it| Some(it.command.as_ref()?.shown()))
        .collect();
    let fixes: BTreeSet<&str> = check
        .checks
        .iter()
        .filter_map(|it| it.fix.as_deref())
        .chain(steps.iter().map(String::as_str))
        .collect();
    let (commands, others): (Vec<&str>, Vec<&str>) =
        windows.lines().partition(|it| fixes.contains(it.trim()));
    assert!(others.into_iter().all(fits), "{windows}");
    assert_eq!(fixes, commands.into_iter().map(str::trim).collect());
}
