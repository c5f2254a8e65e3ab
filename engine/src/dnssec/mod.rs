//! DNSSEC: signs responses while they are sent ("online signing"), because steered answers depend on the client.
//!
//! ```text
//! resolve        finds the records, as for clients without DNSSEC
//!   │
//!   ▼
//! complete       reads these records, adds signatures and proofs, and writes the response again
//!   │  record_sets  the records of the response
//!   │  denial       NSEC records: these types do not exist
//!   │  rrsig        the data that is signed, and RRSIG records
//!   ▼
//! signatures     a cache in each thread, and a limit for names that clients invent
//!   │  key          ECDSA
//! ```
//!
//! This module gets only queries for zones with keys, and only if they have the flag DO or the type NSEC or RRSIG.

pub mod complete;
pub mod denial;
pub mod key;
pub mod record_sets;
pub mod rrsig;
pub mod signatures;
