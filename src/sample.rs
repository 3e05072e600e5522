//! Limits the costly enumerations of tests to a sample. With `CASES=all`, they run every case.

pub(crate) fn is_exhaustive() -> bool {
    std::env::var("CASES").is_ok_and(|it| it == "all")
}

/// Returns `count` evenly spaced cases, but at least the first and the last, or all of them.
pub(crate) fn sample<T>(count: usize, cases: impl IntoIterator<Item = T>) -> Vec<T> {
    let all: Vec<T> = cases.into_iter().collect();
    if is_exhaustive() {
        all
    } else {
        evenly_spaced(count, all)
    }
}

fn evenly_spaced<T>(count: usize, all: Vec<T>) -> Vec<T> {
    let (gaps, last) = (count.max(2) - 1, all.len().saturating_sub(1));
    let chosen: Vec<usize> = (0..=gaps).map(|it| it * last / gaps).collect();
    let numbered = all.into_iter().enumerate();
    numbered
        .filter_map(|(at, it)| chosen.contains(&at).then_some(it))
        .collect()
}

#[test]
fn a_sample_has_both_ends_and_omits_nothing_from_a_short_list() {
    assert_eq!(evenly_spaced(3, (0..60).collect()), [0, 29, 59]);
    assert_eq!(evenly_spaced(1, (0..60).collect()), [0, 59]);
    assert_eq!(evenly_spaced(3, vec![7, 8]), [7, 8]);
    assert_eq!(evenly_spaced(3, vec![7, 8, 9]), [7, 8, 9]);
}
