//! Floods, to test a server's limits.

mod datagrams;
mod question;
mod random_names;

use serde_json::Value;

/// The kinds of floods.
#[derive(clap::Subcommand)]
pub enum Flood {
    RandomNames(random_names::RandomNames),
}

impl Flood {
    /// Runs the flood and returns the results.
    pub fn run(&self) -> anyhow::Result<Value> {
        match self {
            Self::RandomNames(flood) => flood.run(),
        }
    }
}
