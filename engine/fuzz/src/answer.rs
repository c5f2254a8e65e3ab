//! The answers of a steered name, generated from a number: as lists of all records that may be returned, and in the
//! engine's format.

use crate::config::{number_of, target};
use crate::name::{Labels, wire};
use crate::steps::rdata;
use crate::sticky;

/// The answer for a client class.
#[derive(Clone, Debug)]
pub enum Answer {
    /// SERVFAIL.
    Failure,
    /// NODATA, whatever records the zone has.
    NoData,
    /// Groups of records, each with its selection and its size.
    Records(Draw, Vec<(Draw, u8)>),
    /// A CNAME to one of these names, with the selections of the answer and of its only group.
    Names(Draw, Draw, Vec<u8>),
}

/// The numbers of the snapshot format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Draw {
    All,
    Rotate,
    Weight,
    Sticky = 4,
}

impl Draw {
    fn of(number: u16) -> Self {
        [Self::All, Self::Rotate, Self::Weight, Self::Sticky][usize::from(number % 4)]
    }
}

impl Answer {
    /// Three bits select the kind of answer, two the selection. The rest determines the groups or names.
    pub fn of(number: u16) -> Self {
        let draw = Draw::of(number / 8);
        let rest = number / 32;
        let names = |count| {
            (0..count)
                .map(|shift| (rest >> (2 * shift) & 0xFF) as u8)
                .collect()
        };
        let group = |bits: u16| (Draw::of(bits), [1, 2, 60, 0][usize::from(bits / 4 % 4)]);
        match number % 8 {
            0 if draw == Draw::All => Self::NoData,
            0 => Self::Failure,
            1 => Self::Records(draw, Vec::new()),
            2 => Self::Names(draw, Draw::of(rest), names(3)),
            3 => Self::Names(draw, Draw::of(rest), names(1)),
            4 => Self::Records(draw, vec![group(rest), group(rest / 16), group(rest / 128)]),
            5 => Self::Records(draw, vec![group(rest), group(rest / 16)]),
            _ => Self::Records(draw, vec![group(rest)]),
        }
    }

    /// All records that may be returned, by group. Each record shows which answer it belongs to.
    pub fn groups(&self, key: &(Labels, u16), number: usize) -> Vec<(Draw, Vec<Vec<u8>>)> {
        match self {
            Self::Failure | Self::NoData => Vec::new(),
            Self::Names(_, draw, names) => {
                let names = names.iter().take(4).map(|name| wire(&target(*name))).collect();
                vec![(*draw, names)]
            }
            Self::Records(_, groups) => groups
                .iter()
                .enumerate()
                .map(|(group, (draw, count))| (*draw, unique_data(key, number, group, *count)))
                .collect(),
        }
    }

    /// How a query selects from the groups.
    pub fn draw(&self) -> Draw {
        match self {
            Self::Failure | Self::NoData => Draw::All,
            Self::Records(draw, _) | Self::Names(draw, ..) => *draw,
        }
    }

    /// Whether the answer is a CNAME instead of the requested type.
    pub fn is_alias(&self, kind: u16) -> bool {
        kind == 5 || matches!(self, Self::Names(..))
    }

    /// The answer in the engine's format. `key` and `number` determine its records.
    pub fn bytes(&self, key: &(Labels, u16), number: usize) -> Vec<u8> {
        let draw = match self {
            Self::Failure => return vec![3, 0, 0],
            Self::NoData => return vec![5, 0, 0],
            Self::Records(draw, _) | Self::Names(draw, ..) => *draw,
        };
        let groups = self.groups(key, number);
        let mut bytes = list(draw, groups.len(), true);
        for (draw, data) in groups {
            let (_, kind) = *key;
            let is_pool_of_names = self.is_alias(kind) && kind != 5;
            bytes.push(u8::from(is_pool_of_names));
            bytes.extend(list(draw, data.len(), false));
            data.iter().for_each(|data| bytes.extend(rdata(data)));
        }
        bytes
    }
}

/// Records that no other answer and no other name has.
fn unique_data(key: &(Labels, u16), answer: usize, group: usize, count: u8) -> Vec<Vec<u8>> {
    let (labels, kind) = key;
    let name = number_of(labels);
    let data_of = |member: u8| match kind {
        1 => vec![name, answer as u8, group as u8, member],
        28 => [vec![name, answer as u8, group as u8, member], vec![0; 12]].concat(),
        _ => wire(&target(name.wrapping_mul(7).wrapping_add(member))),
    };
    (0..count).map(data_of).collect()
}

fn list(draw: Draw, count: usize, of_groups: bool) -> Vec<u8> {
    let mut bytes = vec![draw as u8];
    bytes.extend((count as u16).to_le_bytes());
    if matches!(draw, Draw::Weight | Draw::Sticky) {
        (0..count as u32).for_each(|member| bytes.extend((member + 1).to_le_bytes()));
    }
    if draw == Draw::Sticky {
        (0..count).for_each(|member| bytes.extend(sticky::key(of_groups, member).to_le_bytes()));
    }
    bytes
}
