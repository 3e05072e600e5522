//! Checks the width of findings on a terminal.

use crate::ensemble::Observed;
use crate::health::assess;
use crate::health::rule_outcomes::review;
use crate::ui::TextOptions;
use crate::ui::View as _;
use crate::view::check::CheckView;
use crate::view::status::EnsembleStatus;

/// Asserts that the findings fit as `status` and `check` render them.
pub(super) fn fits_80_columns(seen: &Observed) {
    let look = TextOptions {
        wide: true,
        headers: true,
        color: false,
        width: Some(80),
    };
    let health = assess(seen);
    let status = EnsembleStatus::new(seen, &health).text(look);
    let both = status + &CheckView::new(seen, &health.summary, &review(seen)).text(look);
    assert!(both.lines().all(|it| it.chars().count() <= 80), "{both}");
}
