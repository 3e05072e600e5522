//! Warns and asks if `znode` gets `-v N`, which in zkCli is the expected version and not the log
//! level.

use crate::error::Error;
use crate::ui::Ui;

/// Warns, and asks on a terminal. A script continues, because it may well mean the log level.
pub(super) fn confirm_log_level(ui: &Ui, level: u8, is_dry_run: bool) -> Result<(), Error> {
    ui.warning(&format!(
        "-v {level} sets the log level, as in kubectl, and checks no version: use --version \
         {level} to change one znode only at that version, or --v {level} for the log level"
    ));
    if is_dry_run {
        return Ok(());
    }
    let answer = ui.prompt("Continue without checking the version? (y/N):")?;
    match answer.map(|it| it.to_lowercase()).as_deref() {
        None | Some("y" | "yes") => Ok(()),
        Some(_) => Err(Error::declined("changed")),
    }
}
