//! Spelling suggestions for mistyped words.

use strsim::osa_distance;

/// Returns the closest candidate, if its edit distance is at most a third of the word's length,
/// rounded to the nearest number. One edit is always close enough.
pub(crate) fn nearest<'a>(
    word: &str,
    candidates: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    let most = ((word.chars().count() + 1) / 3).max(1);
    candidates
        .into_iter()
        .map(|candidate| (osa_distance(word, candidate), candidate))
        .filter(|&(distance, _)| distance <= most)
        .min_by_key(|&(distance, _)| distance)
        .map(|(_, candidate)| candidate)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typos_find_the_nearest_word() {
        let words = ["srvr", "mntr", "ruok", "stat", "wchs", "wchp"];
        for (typed, meant) in [
            ("srvr", Some("srvr")),
            ("mtnr", Some("mntr")),
            ("rouk", Some("ruok")),
            ("state", Some("stat")),
            ("", None),
            ("kafka", None),
        ] {
            assert_eq!(nearest(typed, words), meant, "{typed}");
        }
        assert_eq!(nearest("zk", []), None);
    }
}
