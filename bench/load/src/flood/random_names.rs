//! Queries for random names, which are in no cache.

use std::iter::repeat_with;

use fastrand::Rng;
use serde_json::Value;

use super::datagrams::Datagrams;
use super::question::{labels, question};

const LABEL_LENGTH: usize = 12;

/// Query random names that do not exist
///
/// Prints how many queries were `sent` and `answered`, and how many of these `refused` or `truncated`.
#[derive(clap::Args)]
pub struct RandomNames {
    /// The parent name; each query adds a random label of twelve letters
    #[arg(long)]
    zone: String,
    /// The same seed gives the same names
    #[arg(long, default_value_t = 1)]
    seed: u64,
    #[command(flatten)]
    datagrams: Datagrams,
}

impl RandomNames {
    /// Runs the flood and returns the results.
    pub fn run(&self) -> anyhow::Result<Value> {
        let zone = labels(&self.zone)?;
        let mut rng = Rng::with_seed(self.seed);
        self.datagrams.send(|| question(&[&label(&mut rng), &zone]))
    }
}

fn label(rng: &mut Rng) -> Vec<u8> {
    let letters = repeat_with(|| rng.lowercase() as u8);
    [LABEL_LENGTH as u8]
        .into_iter()
        .chain(letters.take(LABEL_LENGTH))
        .collect()
}
