//! Assigns roles to server ids: servers 1 to N are voters, and the next K are observers. A
//! scale-down therefore removes the highest ids.
//! It also holds the maximum number of observers, and resizes the intent for `scale`.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use crate::ensemble::Ensemble;
use crate::ensemble::Member;
use crate::ensemble::Membership;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::Size;
use crate::ensemble::membership::Role;

/// The number of observers is limited because the leader replicates to each of them.
pub(crate) const MAX_OBSERVERS: u8 = 16;

/// Every server's role by its id.
pub(crate) type Roles = BTreeMap<ServerId, Role>;

/// Returns the roles for the given numbers of voters and observers.
pub(crate) fn roles(voters: Size, observers: u8) -> Roles {
    let last = voters.get().saturating_add(observers.min(MAX_OBSERVERS));
    let role = |number| {
        if number <= voters.get() {
            Role::Participant
        } else {
            Role::Observer
        }
    };
    (1..=last)
        .filter_map(|number| Some((ServerId::try_from(number).ok()?, role(number))))
        .collect()
}

impl Ensemble {
    /// Resizes the intent to match `voters`, which may differ after an interrupted `scale`. The ids
    /// may have gaps below the highest. An ensemble that is still growing from a single bootstrap
    /// server, as after `restore`, keeps its size.
    #[must_use]
    pub(crate) fn resized_to_voters(self, voters: &BTreeSet<ServerId>) -> Self {
        let alone = voters.iter().copied().eq(Size::ONE.ids());
        if alone && self.founders == Some(Size::ONE) {
            return self;
        }
        let highest = voters.last().map(|id| Size::try_from(id.get()));
        let Some(Ok(replicas)) = highest.filter(|it| it.as_ref() != Ok(&self.replicas)) else {
            return self;
        };
        let all = self.replicas.get().saturating_add(self.observers);
        let observers = all.saturating_sub(replicas.get()).min(self.observers);
        self.scaled(replicas, observers)
    }
}

impl Observed {
    /// Returns the settings from which an update builds its objects. The quorum may depend on the
    /// servers that an unfinished scale has yet to remove, so they are updated too.
    pub(crate) fn with_surplus_servers(&self, desired: &Ensemble) -> Ensemble {
        let keeps_size = self
            .ensemble()
            .is_some_and(|it| it.roles() == desired.roles());
        // An expansion recreates the StatefulSets, and leaves their pods.
        let exists =
            |it: &Member| it.workload.is_some() || it.pod.as_ref().is_some_and(|pod| !pod.deleting);
        desired.with_further_servers(|id| {
            let mut later = self
                .members
                .range(id..)
                .filter(|(id, _)| !self.leaving.contains(id));
            keeps_size
                && !self.leaving.contains(&id)
                && self.members.contains_key(&id)
                && later.any(|(_, it)| exists(it))
        })
    }

    /// Whether a `scale` is in progress or was interrupted: the intent and the leader's member list
    /// differ, or servers are being removed.
    pub(crate) fn is_scaling(&self) -> bool {
        let list = self.leader().and_then(|(_, leader)| leader.config.as_ref());
        let differs = match (self.ensemble(), list) {
            (Some(ensemble), Some(list)) => ensemble.roles() != list.roles(),
            _ => false,
        };
        differs || !self.leaving.is_empty()
    }
}

impl Membership {
    /// The roles in a member list.
    pub(crate) fn roles(&self) -> Roles {
        let roles = self.servers.iter().map(|(id, line)| (*id, line.role));
        roles.collect()
    }
}

impl Ensemble {
    /// Returns the role of every desired server.
    pub(crate) fn roles(&self) -> Roles {
        roles(self.replicas, self.observers)
    }

    /// Returns the id of every desired server as a plain number.
    pub(crate) fn server_numbers(&self) -> BTreeSet<u8> {
        self.roles().into_keys().map(ServerId::get).collect()
    }

    /// Returns the ids in the bootstrap member list.
    pub(crate) fn bootstrap_ids(&self) -> impl Iterator<Item = ServerId> {
        self.founders.unwrap_or(self.replicas).ids()
    }

    /// Returns a copy with the given numbers of voters and observers. The bootstrap member list
    /// stays the same.
    #[must_use]
    pub(crate) fn scaled(&self, voters: Size, observers: u8) -> Self {
        let founders = self.founders.unwrap_or(self.replicas);
        Self {
            replicas: voters,
            observers,
            founders: Some(founders).filter(|founders| *founders != voters),
            ..self.clone()
        }
    }

    /// Appends servers for as long as their ids match. A server's objects do not depend on its role.
    pub(crate) fn with_further_servers(&self, matches: impl Fn(ServerId) -> bool) -> Self {
        let mut all = self.clone();
        let further = roles(self.replicas, MAX_OBSERVERS)
            .into_keys()
            .skip(self.roles().len());
        for _ in further.take_while(|id| matches(*id)) {
            all.observers += 1;
        }
        all
    }

    /// Makes the first server bootstrap the ensemble alone. The others join later.
    #[must_use]
    pub(crate) fn with_single_bootstrap_server(self) -> Self {
        Self {
            founders: Some(Size::ONE),
            ..self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn size(number: u8) -> Size {
        Size::try_from(number).unwrap()
    }

    #[test]
    fn observers_follow_the_voters() {
        let roles: Vec<(u8, Role)> = roles(size(2), 1)
            .into_iter()
            .map(|(id, role)| (id.get(), role))
            .collect();
        let (voter, observer) = (Role::Participant, Role::Observer);
        assert_eq!(roles, [(1, voter), (2, voter), (3, observer)]);
    }

    #[test]
    fn disks_say_how_many_voted() {
        let of = |voters: u8, observers: u8| {
            Ensemble::new("zk".parse().unwrap()).scaled(size(voters), observers)
        };
        let voted = |ids: &[u8]| -> BTreeSet<ServerId> {
            ids.iter()
                .map(|id| ServerId::try_from(*id).unwrap())
                .collect()
        };
        let cases = vec![
            (of(3, 1), &[1, 2, 3][..], of(3, 1)),
            (of(3, 0), &[], of(3, 0)),
            (of(5, 0), &[1, 2, 3], of(3, 0)),
            (of(5, 1), &[1, 2, 3], of(3, 1)),
            (of(3, 0), &[1, 2, 3, 4, 5], of(5, 0)),
            (of(3, 1), &[1, 2, 3, 4], of(4, 0)),
            (of(3, 0), &[1, 2, 5], of(5, 0)),
            (of(3, 0), &[1], of(1, 0)),
            (of(3, 1).with_single_bootstrap_server(), &[1], of(3, 1)),
            (of(3, 0).with_single_bootstrap_server(), &[1, 2], of(2, 0)),
        ];
        for (remembered, ids, expected) in cases {
            let told = format!("{remembered:?} {ids:?}");
            assert_eq!(
                remembered.resized_to_voters(&voted(ids)).roles(),
                expected.roles(),
                "{told}"
            );
        }
    }

    #[test]
    fn the_bootstrap_size_is_stored_while_it_differs() {
        let three = Ensemble::new("zk".parse().unwrap());
        let five = three.scaled(size(5), 2);
        assert_eq!(
            (five.founders, five.bootstrap_ids().count()),
            (Some(size(3)), 3)
        );
        assert_eq!(five.scaled(size(3), 0), three);
        let grown = five.clone().with_single_bootstrap_server();
        assert_eq!(
            (grown.roles(), grown.bootstrap_ids().count()),
            (five.roles(), 1)
        );
        assert_eq!(five.scaled(size(1), 0).bootstrap_ids().count(), 3);
    }
}
