//! Fits the default CPU request to a namespace's LimitRanges and ResourceQuotas, so that it never
//! makes a pod invalid or forbidden. Holds the minimum request. All amounts are in millicores.

use crate::ensemble::Quantity;
use crate::ensemble::settings::servers::default_cpu;

/// A smaller request protects a server no better than none.
const MIN_REQUEST: i128 = 10;

/// What the LimitRanges of a namespace say about CPU. The API server derives missing defaults from
/// `min` and `max`, so a request between the two defaults satisfies those as well.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CpuLimitRange {
    /// The largest request that a container without one receives.
    pub(crate) default_request: Option<i128>,
    /// The smallest limit that a container without one receives.
    pub(crate) default_limit: Option<i128>,
}

/// Returns the request for each of `servers`, or `None` to leave it to the LimitRange. `quota` is
/// the CPU that pods may still request. Half of it remains for backup jobs and further servers.
pub(crate) fn default_request(
    servers: usize,
    range: CpuLimitRange,
    quota: Option<i128>,
) -> Option<Quantity> {
    let wanted = default_cpu().millis();
    let servers = i128::try_from(servers).unwrap_or(i128::MAX).max(1);
    let bounds = [quota.map(|it| it / 2 / servers), range.default_limit];
    let request = bounds.into_iter().flatten().fold(wanted, i128::min);
    match range.default_request {
        Some(supplied) if request <= supplied => None,
        // The quota must be raised in any case, and then the servers should get the full request.
        None if request < MIN_REQUEST => Some(default_cpu()),
        _ => Some(Quantity::from_millis(request)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_request_fits_the_limit_range_and_the_quota() {
        for (request, limit, quota, expected) in [
            (None, None, None, Some(250)),
            (Some(10), None, None, Some(250)),
            (Some(10), Some(200), None, Some(200)),
            (Some(100), Some(100), None, None),
            (Some(500), Some(1000), None, None),
            (None, None, Some(1500), Some(250)),
            (None, None, Some(600), Some(100)),
            (None, None, Some(0), Some(250)),
            (Some(50), None, Some(600), Some(100)),
            (Some(50), None, Some(150), None),
            (Some(0), None, Some(-100), None),
        ] {
            let range = CpuLimitRange {
                default_request: request,
                default_limit: limit,
            };
            let chosen = default_request(3, range, quota).map(|it| it.millis());
            assert_eq!(chosen, expected, "{range:?} {quota:?}");
        }
    }
}
