//! Authoritative DNS from an immutable snapshot. Python decides what each client gets; this crate looks it up.
//!
//! The path of a query:
//!
//! ```text
//! serve              UDP datagrams in batches, from a socket or through AF_XDP; or a TCP stream
//!   │  publish       the current snapshot, without a lock
//!   │  serve::proxy  at a proxy address: the PROXY header names the client
//!   │  serve::responder   responds, counts and logs, for all transports
//!   ▼
//! fast_path          one question for a steered name, no option but a client subnet: most queries
//!   │  datagram      the query is turned into its response in place
//!   ▼                all other queries:
//! respond            header, question, EDNS, errors
//!   │  query, wire   parsing
//!   │  response_options   cookies, NSID, keepalive
//!   ▼
//! resolve            zone ─► delegation or DNAME? ─► name or wildcard ─► steered or the zone's own records ─► CNAME?
//!   │  additional    the additional section
//!   │  snapshot      names by hash, precomputed records
//!   │  client_classes, plan, range_index, search_tree   address ─► answer, line and scope
//!   │  name_counters one counter for each name and line, which also drives the rotation
//!   ▼
//! wire::response     whole record sets up to the size limit, else TC
//!   │  dnssec        signatures and proofs, if the zone is signed and the client wants them
//!   ▼
//! rate_limit         UDP only: send, truncate or drop
//!   │  name_counters one counter for each steered record: the answers that began with it; `new_counts` reads both
//!   ▼
//! query_log          one query in N
//! dnstap             every response, if the node was started with that option
//! ```
//!
//! If some zone uses NOTIFY, UPDATE or zone transfers, these messages leave the path: `requests` hands them to Python.
//!
//! Each thread has a `worker` with its own random numbers, counters, rate limits, sampling and ring for dnstap.
//! Threads share only the query log and the queues of requests for Python, and never block on either.
//!
//! When Python sends a change to `publish`, `snapshot::format` reads it and builds the next snapshot.
//!
//! Terms that are not in Rust or the DNS standards:
//!
//! | term | meaning |
//! |---|---|
//! | steered name | a name whose answer depends on the client's address; the documents call it an access domain |
//! | line | a set of client networks, such as those of a carrier |
//! | client class | addresses that are on the same lines, so that every steered name answers them alike |
//! | plan | the answer and the line of each client class, for one or more steered names |
//! | client subnet | the network of the user for whom a resolver sends the query (RFC 7871) |
//! | scope | the length of the prefix around the client subnet for which an answer is valid (RFC 7871) |
//! | kind | the type of a record or question, because `type` is a keyword |
//! | group | in an answer: the records of one pool. In a plan: client classes that may share a scope |
//! | draw | how a query selects from a list: all items, all in rotation, or one by weight |
//! | request | a message that Python answers, such as NOTIFY; an ordinary query is never called a request |
//! | head | the part of a record between its owner name and its data: type, class, TTL and data length |
//! | `at` | in a name such as `owner_at`: an offset in bytes, or an index |

#![deny(unsafe_code)]

pub mod additional;
pub mod client;
pub mod client_classes;
pub mod cookie;
pub mod counters;
pub mod datagram;
pub mod dnssec;
pub mod dnstap;
pub mod error;
#[doc(hidden)]
pub mod example;
pub mod fast_path;
pub mod ip;
pub mod name_counters;
pub mod network;
pub mod new_counts;
pub mod outcome;
pub mod plan;
pub mod publish;
pub mod query;
pub mod query_log;
pub mod range_index;
pub mod rate_limit;
pub mod refusal;
pub mod requests;
pub mod resolve;
pub mod respond;
pub mod response_options;
pub mod rng;
mod runs;
pub mod search_tree;
mod segments;
pub mod serve;
pub mod server_options;
pub mod snapshot;
pub mod wire;
pub mod worker;

#[cfg(feature = "python")]
mod python;
