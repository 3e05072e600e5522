//! Tests the responses of a leader and a follower of earlier releases, recorded from newly started
//! three-server ensembles.

use super::*;
use crate::zookeeper::four_letter::tests::end_detection::ends;

macro_rules! said {
    ($($release:literal)*) => {
        [$(
            ($release, Mode::Leader, [
                recorded!($release, "/srvr-leader"),
                recorded!($release, "/mntr-leader"),
                recorded!($release, "/conf-leader"),
            ]),
            ($release, Mode::Follower, [
                recorded!($release, "/srvr-follower"),
                recorded!($release, "/mntr-follower"),
                recorded!($release, "/conf-follower"),
            ]),
        )*]
    };
}

#[test]
fn responses_of_old_releases_are_parsed() {
    for (release, mode, [srvr, mntr, conf]) in said!("3.4.10" "3.4.14" "3.5.10" "3.6.4" "3.7.2") {
        let said = Srvr::parse(text(srvr));
        let version = said.version.map(|version| version.to_string());
        assert_eq!((version.as_deref(), said.mode), (Some(release), Some(mode)));
        assert!(said.zxid.is_some() && said.node_count.is_some());
        let said = Mntr::parse(text(mntr));
        let synced = (mode == Mode::Leader).then_some(2);
        assert_eq!(
            (said.server_state(), said.i64("synced_followers")),
            (Some(mode), synced)
        );
        let said = Conf::parse(text(conf));
        let voters = said.members().map(|list| list.voters().count());
        // The member list was added in 3.5.
        assert_eq!(voters, (!release.starts_with("3.4.")).then_some(3));
        assert!(said.server_id().is_some(), "{release}");
        for (word, answer) in [(Word::Srvr, srvr), (Word::Mntr, mntr), (Word::Conf, conf)] {
            let mut ends = ends(word, answer).into_iter();
            assert!(ends.all(|end| end == answer.len()), "{release} {word}");
        }
    }
}
