//! The table that maps every address to a client class. All steered names share it.

use crate::error::Unreadable;
use crate::range_index::Address;

/// Address ranges without gaps, each with a client class. A range ends where the next one starts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ranges<A> {
    /// The first address of each range, in ascending order.
    pub(crate) starts: Box<[A]>,
    /// The client class of each range.
    pub(crate) values: Box<[u16]>,
}

impl<A: Address> Ranges<A> {
    /// Returns an error unless the starts ascend from address zero, and all values are below `class_count`.
    pub fn new(starts: Box<[A]>, values: Box<[u16]>, class_count: u32) -> Result<Self, Unreadable> {
        let is_ascending = starts.windows(2).all(|pair| pair[0] < pair[1]);
        if starts.first() != Some(&A::ZERO) || !is_ascending || starts.len() != values.len() {
            return Err(Unreadable::new("the address ranges do not ascend from zero"));
        }
        if values.iter().any(|&value| u32::from(value) >= class_count) {
            return Err(Unreadable::new(
                "an address range has a class that does not exist",
            ));
        }
        Ok(Self { starts, values })
    }

    /// A single range with all addresses.
    fn everywhere(value: u16) -> Self {
        Self {
            starts: Box::new([A::ZERO]),
            values: Box::new([value]),
        }
    }
}

/// The class of each address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientClasses {
    /// The number of classes.
    pub classes: u32,
    /// The classes of IPv4 addresses.
    pub v4: Ranges<u32>,
    /// The classes of IPv6 addresses.
    pub v6: Ranges<u128>,
    /// The class of those private addresses that match only the line `default`. A client subnet in this class
    /// is ignored.
    pub private: Option<u16>,
}

impl Default for ClientClasses {
    fn default() -> Self {
        Self {
            classes: 1,
            v4: Ranges::everywhere(0),
            v6: Ranges::everywhere(0),
            private: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_must_ascend_from_zero_and_have_valid_classes() {
        assert!(Ranges::<u32>::new([1].into(), [0].into(), 1).is_err());
        assert!(Ranges::<u32>::new([0, 0].into(), [0, 0].into(), 1).is_err());
        assert!(Ranges::<u32>::new([].into(), [].into(), 1).is_err());
        assert!(Ranges::<u32>::new([0].into(), [1].into(), 1).is_err());
    }
}
