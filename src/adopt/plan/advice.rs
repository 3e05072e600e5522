//! Decides what the user must do about the source's tool, before and after an adoption.
//! `preconditions` has what comes before, and `next_steps` what comes after.
//!
//! A step is advised only if it deletes nothing that the new ensemble or another pod depends on.
//! The inputs are the record and the live objects, so every run of the command can repeat the advice.

mod dependencies;
pub(crate) mod next_steps;
pub(crate) mod preconditions;
pub(crate) mod surroundings;

#[cfg(test)]
mod tests;
