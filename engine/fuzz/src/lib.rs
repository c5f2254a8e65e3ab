//! A second, simple implementation of what the engine should do, to compare the engine with. It uses linear searches
//! and no optimizations.
//!
//! It does not use the engine's parsers, so that a mistake in them is noticed.

pub mod answer;
pub mod client_classes;
pub mod config;
pub mod edns;
pub mod example;
pub mod expected;
pub mod expected_options;
pub mod invariants;
pub mod message;
pub mod name;
pub mod query;
pub mod reference_resolver;
pub mod steps;
pub mod sticky;
