//! Decides which TCP connections time out, and which one is closed when there are too many. This module touches neither
//! sockets nor the clock: the caller passes the time, and closes the connections.

use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

use crate::network::Network;

/// The number of connections that are compared to find the one to close. More would make accepting too expensive.
const MAX_COMPARED_CONNECTIONS: usize = 32;

/// The state of a connection. When there are too many connections, those in an earlier stage are closed first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// No whole query has been received yet.
    Silent,
    /// The connection has been used, and part of another query has been received.
    ReceivingQuery,
    /// All queries have been answered.
    Idle,
}

const STAGES: [Stage; 3] = [Stage::Silent, Stage::ReceivingQuery, Stage::Idle];

/// How long a connection may stay in a stage.
#[derive(Debug, Clone, Copy)]
pub struct Timeouts {
    /// The time for receiving a whole query.
    pub query: Duration,
    /// How long an idle connection waits for the next query to begin.
    pub idle: Duration,
}

impl Timeouts {
    fn of(&self, stage: Stage) -> Duration {
        match stage {
            Stage::Silent | Stage::ReceivingQuery => self.query,
            Stage::Idle => self.idle,
        }
    }
}

/// Sorts connections by stage. Within a stage, the connection that entered it first comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    stage: Stage,
    since: Duration,
    /// Distinguishes connections that entered their stage at the same time.
    order: u64,
    slot: usize,
}

#[derive(Debug, Clone, Copy)]
struct Occupant {
    network: Network,
    rank: Rank,
}

/// All connections. Slots are numbered from 0 and reused.
#[derive(Debug, Default)]
pub struct ConnectionSlots {
    occupants: Vec<Option<Occupant>>,
    free: Vec<usize>,
    by_rank: BTreeSet<Rank>,
    networks: HashMap<Network, BTreeSet<Rank>>,
    next_order: u64,
}

/// The slot of a new connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Admitted {
    /// The number of the slot.
    pub slot: usize,
    /// The slot was taken from another connection, which the caller must close.
    pub displaced: bool,
}

impl ConnectionSlots {
    /// The number of connections.
    pub fn taken(&self) -> usize {
        self.by_rank.len()
    }

    /// Assigns a slot to a new connection from `network`. There may be `per_network` connections from one network,
    /// and `max_total` in all.
    ///
    /// If the network has reached its limit, one of its own connections is closed. If the total is reached,
    /// `first_to_close` chooses the connection.
    pub fn admit(
        &mut self,
        network: Network,
        now: Duration,
        max_total: usize,
        per_network: usize,
    ) -> Admitted {
        let displaced = match self.first_to_close_in(network, per_network) {
            None if self.taken() >= max_total => self.first_to_close(),
            rank => rank,
        };
        if let Some(rank) = displaced {
            self.release(rank.slot);
        }
        let slot = self.free.pop().unwrap_or_else(|| {
            self.occupants.push(None);
            self.occupants.len() - 1
        });
        self.put(slot, network, Stage::Silent, now);
        Admitted {
            slot,
            displaced: displaced.is_some(),
        }
    }

    /// Moves the connection in `slot` to another network, without restarting its timeout. If the new
    /// network has reached its limit, returns the slot of another connection from that network. The caller
    /// must close that other connection.
    pub fn move_to(&mut self, slot: usize, network: Network, per_network: usize) -> Option<usize> {
        let occupant = self.take(slot)?;
        let displaced = self.first_to_close_in(network, per_network);
        self.put(slot, network, occupant.rank.stage, occupant.rank.since);
        displaced.map(|rank| rank.slot)
    }

    /// Puts a connection into this stage, and restarts its timeout.
    pub fn set_stage(&mut self, slot: usize, stage: Stage, now: Duration) {
        if let Some(occupant) = self.take(slot) {
            self.put(slot, occupant.network, stage, now);
        }
    }

    /// The stage of a connection.
    pub fn stage(&self, slot: usize) -> Option<Stage> {
        let occupant = self.occupants.get(slot).copied().flatten()?;
        Some(occupant.rank.stage)
    }

    /// Frees the slot of a connection that has been closed.
    pub fn release(&mut self, slot: usize) {
        if self.take(slot).is_some() {
            self.free.push(slot);
        }
    }

    /// The slot of the next connection to close: a connection that has timed out. If none has timed out but
    /// there are more than `max_total` connections, `first_to_close` chooses the connection.
    pub fn overdue(&self, now: Duration, timeouts: Timeouts, max_total: usize) -> Option<usize> {
        for stage in STAGES {
            let Some(oldest) = self.oldest_in(stage) else {
                continue;
            };
            if now.saturating_sub(oldest.since) >= timeouts.of(stage) {
                return Some(oldest.slot);
            }
        }
        if self.taken() > max_total {
            return self.first_to_close().map(|rank| rank.slot);
        }
        None
    }

    /// The connection that has been in this stage for the longest time.
    fn oldest_in(&self, stage: Stage) -> Option<&Rank> {
        let lowest_rank = Rank {
            stage,
            since: Duration::ZERO,
            order: 0,
            slot: 0,
        };
        let next = self.by_rank.range(lowest_rank..).next();
        next.filter(|rank| rank.stage == stage)
    }

    /// The connection of `network` that is closed to admit a new one; `None` if the network is below its limit.
    fn first_to_close_in(&self, network: Network, per_network: usize) -> Option<Rank> {
        let ranks = self.networks.get(&network)?;
        ranks.first().copied().filter(|_| ranks.len() >= per_network)
    }

    /// The connection that is closed when the total limit is reached. The candidates are the oldest connections of the
    /// earliest stage, so those that have never sent a whole query go first. Among the candidates, the one whose
    /// network has the most connections is chosen.
    fn first_to_close(&self) -> Option<Rank> {
        let earliest_stage = self.by_rank.first()?.stage;
        let same_stage = self
            .by_rank
            .iter()
            .take_while(|rank| rank.stage == earliest_stage);
        // `max_by_key` returns the last of equal items, so the oldest has to come last.
        let candidates: Vec<_> = same_stage.take(MAX_COMPARED_CONNECTIONS).collect();
        candidates
            .into_iter()
            .rev()
            .max_by_key(|rank| self.connection_count_of_network(rank))
            .copied()
    }

    /// The number of connections from the network of this connection.
    fn connection_count_of_network(&self, rank: &Rank) -> usize {
        let occupant = self.occupants.get(rank.slot).copied().flatten();
        let network = occupant.and_then(|occupant| self.networks.get(&occupant.network));
        network.map_or(0, BTreeSet::len)
    }

    fn put(&mut self, slot: usize, network: Network, stage: Stage, since: Duration) {
        self.next_order += 1;
        let rank = Rank {
            stage,
            since,
            order: self.next_order,
            slot,
        };
        self.by_rank.insert(rank);
        self.networks.entry(network).or_default().insert(rank);
        self.occupants[slot] = Some(Occupant { network, rank });
    }

    fn take(&mut self, slot: usize) -> Option<Occupant> {
        let occupant = self.occupants.get_mut(slot)?.take()?;
        self.by_rank.remove(&occupant.rank);
        if let Some(ranks_of_network) = self.networks.get_mut(&occupant.network) {
            ranks_of_network.remove(&occupant.rank);
            if ranks_of_network.is_empty() {
                self.networks.remove(&occupant.network);
            }
        }
        Some(occupant)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIMEOUTS: Timeouts = Timeouts {
        query: Duration::from_secs(5),
        idle: Duration::from_secs(10),
    };

    fn at(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    fn network(third: u8) -> Network {
        Network::of([192, 0, third, 1].into())
    }

    /// One connection per second from each of these networks. There are four slots, and two per network.
    fn admitted(from: &[u8]) -> (ConnectionSlots, Vec<Admitted>) {
        let mut slots = ConnectionSlots::default();
        let admitted = from
            .iter()
            .zip(1..)
            .map(|(&third, second)| slots.admit(network(third), at(second), 4, 2));
        let admitted = admitted.collect();
        (slots, admitted)
    }

    fn free(slot: usize) -> Admitted {
        Admitted {
            slot,
            displaced: false,
        }
    }

    fn displacing(slot: usize) -> Admitted {
        Admitted {
            slot,
            displaced: true,
        }
    }

    #[test]
    fn slots_are_numbered_in_order_and_reused() {
        let (mut slots, admitted) = admitted(&[1, 1, 2]);
        assert_eq!(admitted, [free(0), free(1), free(2)]);
        slots.release(1);
        slots.release(1);
        assert_eq!(slots.taken(), 2);
        assert_eq!(slots.admit(network(1), at(9), 4, 2), free(1));
        assert_eq!(slots.admit(network(2), at(9), 4, 2), free(3));
    }

    #[test]
    fn a_network_at_its_limit_loses_its_own_connections() {
        let (mut slots, admitted) = admitted(&[1, 1, 2, 1]);
        assert_eq!(admitted[3], displacing(0));
        slots.set_stage(0, Stage::Idle, at(5));
        assert_eq!(slots.admit(network(1), at(6), 4, 2), displacing(1));
        assert_eq!(slots.taken(), 3);
    }

    #[test]
    fn a_moved_connection_counts_for_its_new_network_and_keeps_its_timeout() {
        let (mut slots, _) = admitted(&[1, 2, 2]);
        assert_eq!(slots.move_to(1, network(2), 2), None);
        assert_eq!(slots.move_to(0, network(2), 2), Some(1));
        assert_eq!(slots.overdue(at(6), TIMEOUTS, 4), Some(0));
        assert_eq!(slots.admit(network(1), at(6), 4, 1), free(3));
    }

    #[test]
    fn of_simultaneous_connections_the_first_is_closed() {
        let mut slots = ConnectionSlots::default();
        let admitted = [(); 6].map(|()| slots.admit(network(1), at(1), 9, 3).slot);
        assert_eq!(admitted, [0, 1, 2, 0, 1, 2]);
    }

    #[test]
    fn at_the_limit_an_unused_connection_of_the_largest_network_is_closed() {
        // (networks, slots that have sent a query since, slot that is reused)
        let table: [(&[u8], &[usize], usize); 4] = [
            (&[1, 2, 3, 4], &[], 0),     // each network has one connection: the oldest is closed
            (&[1, 2, 2, 3], &[], 1),     // the older connection of the network that has two
            (&[1, 2, 2, 3], &[1, 2], 0), // connections without a query are closed first
            (&[1, 2, 2, 3], &[0, 1, 2, 3], 1),
        ];
        for (from, asked, closed) in table {
            let (mut slots, _) = admitted(from);
            for &slot in asked {
                slots.set_stage(slot, Stage::Idle, at(10 + slot as u64));
            }
            assert_eq!(
                slots.admit(network(9), at(20), 4, 2),
                displacing(closed),
                "{from:?} {asked:?}"
            );
            assert_eq!(slots.taken(), 4);
        }
    }

    #[test]
    fn each_stage_has_its_own_timeout() {
        let table = [
            (Stage::Silent, 3, 7, None),
            (Stage::Silent, 3, 8, Some(0)),
            (Stage::ReceivingQuery, 3, 8, Some(0)),
            (Stage::Idle, 3, 12, None),
            (Stage::Idle, 3, 13, Some(0)),
        ];
        for (stage, since, now, expected) in table {
            let (mut slots, _) = admitted(&[1]);
            slots.set_stage(0, stage, at(since));
            let overdue = slots.overdue(at(now), TIMEOUTS, 4);
            assert_eq!(overdue, expected, "{stage:?} at {now}");
            assert_eq!(slots.stage(0), Some(stage));
        }
    }

    #[test]
    fn all_timeouts_are_found_in_every_stage() {
        let (mut slots, _) = admitted(&[1, 2, 3]);
        slots.set_stage(0, Stage::Idle, at(1));
        slots.set_stage(1, Stage::ReceivingQuery, at(9));
        slots.set_stage(2, Stage::Silent, at(9));
        assert_eq!(slots.overdue(at(11), TIMEOUTS, 4), Some(0));
        slots.release(0);
        assert_eq!(slots.overdue(at(11), TIMEOUTS, 4), None);
    }

    #[test]
    fn connections_above_a_lowered_limit_are_closed() {
        let (mut slots, _) = admitted(&[1, 2, 2]);
        assert_eq!(slots.overdue(at(4), TIMEOUTS, 2), Some(1));
        slots.release(1);
        assert_eq!(slots.overdue(at(4), TIMEOUTS, 2), None);
    }
}
