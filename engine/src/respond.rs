//! Turns a query into a response: checks it, has `resolve` find the records, and completes the header and the OPT
//! record.
//!
//! The OPT record holds the options of EDNS (RFC 6891), such as the client subnet: the network of the user for whom a
//! resolver sends the query (RFC 7871). For a steered name, this network decides which records are returned.
//! Without a client subnet, the sender's address decides.

use crate::client::{Client, ClientAddress, Transport};
use crate::cookie::Validity;
use crate::dnssec::complete::{Request, asks_for_proof, complete};
use crate::outcome::Outcome;
use crate::query::Query;
use crate::refusal::{NOT_AUTHORITATIVE, NOT_SUPPORTED, NOTHING_AVAILABLE, Refusal};
use crate::resolve::resolve;
use crate::response_options::ResponseOptions;
use crate::snapshot::Snapshot;
use crate::wire::edns::MIN_UDP_PAYLOAD;
use crate::wire::query::Question;
use crate::wire::response::{Owner, Response, Section};
use crate::wire::{CLASS_CH, QUESTION_AT, kind, rcode};
use crate::worker::Worker;

const OPCODE_QUERY: u8 = 0;
const MAX_TCP_RESPONSE_LENGTH: usize = 65_535;

/// Writes the response to `message` into `out`. Returns `None` if the message must not be answered. `worker` has the
/// counters and random numbers of this thread.
///
/// A message is not answered if it is shorter than a header, or if it is itself a response. Two servers that
/// answered responses could answer each other for ever.
pub fn respond(
    snapshot: &Snapshot,
    message: &[u8],
    client: Client,
    worker: &mut Worker,
    out: &mut Vec<u8>,
) -> Option<Outcome> {
    let query = Query::read(message)?;
    Some(query.respond(snapshot, client, worker, out))
}

impl Query<'_> {
    /// Writes the response into `out`, replacing its content.
    #[inline(always)]
    fn respond(
        &self,
        snapshot: &Snapshot,
        client: Client,
        worker: &mut Worker,
        out: &mut Vec<u8>,
    ) -> Outcome {
        let options = ResponseOptions::of(snapshot.server_options(), self.edns.as_ref(), client, || {
            worker.now()
        });
        // The OPT record is added last, and must always fit. So must the response's signature (TSIG), which is as long
        // as the query's.
        let limit = self.max_length(client.transport) - options.size();
        let limit = limit.saturating_sub(self.signature_length);
        let question_end = self
            .question
            .as_ref()
            .map_or(QUESTION_AT, |question| question.end);
        // `Query::read` has checked that the message is long enough, so the fallback of zeros is never used.
        let header_and_question = self
            .message
            .get(..question_end)
            .unwrap_or(&[0u8; QUESTION_AT][..]);
        let response = Response::begin(out, header_and_question, limit);
        let outcome = match (self.refusal(&options), &self.question) {
            (Some(refusal), _) => self.refuse(refusal, &options, response),
            (None, Some(question)) if question.class == CLASS_CH => {
                self.describe_server(question, &options, response)
            }
            (None, Some(question)) => self.answer(question, snapshot, client, &options, worker, response),
            // A query without a question is valid if it asks for a cookie.
            (None, None) => self.refuse(rcode::NOERROR.into(), &options, response),
        };
        Outcome {
            signed: self.signature_length > 0,
            ..outcome
        }
    }

    /// The error for a query that is rejected before any lookup; `None` if the query is valid. If several errors apply,
    /// the first one below is returned.
    #[inline(always)]
    fn refusal(&self, options: &ResponseOptions<'_>) -> Option<Refusal> {
        if self.header.opcode != OPCODE_QUERY {
            return Some(Refusal::with_reason(rcode::NOTIMP, NOT_SUPPORTED));
        }
        if self.malformed || options.cookie.is_err() {
            return Some(rcode::FORMERR.into());
        }
        if self.edns.as_ref().is_some_and(|edns| edns.version > 0) {
            return Some(rcode::BADVERS.into());
        }
        match (&self.question, options.cookie) {
            (Some(question), _) => Refusal::of_question(question),
            (None, Ok(Some(Validity::Invalid))) => Some(rcode::BADCOOKIE.into()),
            (None, Ok(Some(Validity::New | Validity::Valid))) => None,
            (None, _) => Some(rcode::FORMERR.into()),
        }
    }

    /// Completes a response without records.
    fn refuse(&self, refusal: Refusal, options: &ResponseOptions<'_>, response: Response<'_>) -> Outcome {
        let opt = options.opt(0, refusal.reason);
        response.finish(&self.header, refusal.code, false, opt);
        options.outcome(refusal.code)
    }

    /// Answers a valid question from the snapshot.
    #[inline(always)]
    fn answer(
        &self,
        question: &Question,
        snapshot: &Snapshot,
        client: Client,
        options: &ResponseOptions<'_>,
        worker: &mut Worker,
        mut response: Response<'_>,
    ) -> Outcome {
        let mut resolution = resolve(
            snapshot,
            &self.name,
            question.kind,
            self.client_address(client),
            &mut response,
            worker,
        );
        let dnssec_edns = self
            .edns
            .as_ref()
            .filter(|edns| edns.dnssec_ok && resolution.signed);
        let is_query_for_proof = resolution.signed && asks_for_proof(question.kind, &resolution);
        if dnssec_edns.is_some() || is_query_for_proof {
            let request = Request {
                kind: question.kind,
                question_end: question.end,
                dnssec_ok: dnssec_edns.is_some(),
                compact_ok: dnssec_edns.is_some_and(|edns| edns.compact_ok),
                transport: client.transport,
            };
            complete(snapshot, request, &mut resolution, &mut response, worker);
        }
        let truncated = response.truncated();
        // `resolve` returns each of these codes for one cause only, so the code determines the extended error.
        let reason = match resolution.code {
            rcode::REFUSED => Some(NOT_AUTHORITATIVE),
            rcode::SERVFAIL => Some(NOTHING_AVAILABLE),
            _ => None,
        };
        let mut opt = options.opt(resolution.scope, reason);
        if let (Some(opt), Some(edns)) = (&mut opt, dnssec_edns) {
            opt.compact_ok = edns.compact_ok;
        }
        response.finish(&self.header, resolution.code, resolution.authoritative, opt);
        Outcome {
            truncated,
            steered: resolution.steered,
            counts_as: resolution.counts_as,
            is_listed: resolution.is_listed,
            ..options.outcome(resolution.code)
        }
    }

    /// Answers queries of class CHAOS, such as version.bind. They are refused unless the settings have a text
    /// for the name.
    fn describe_server(
        &self,
        question: &Question,
        options: &ResponseOptions<'_>,
        mut response: Response<'_>,
    ) -> Outcome {
        let name = self.name.as_wire();
        let wants_text = matches!(question.kind, kind::TXT | kind::ANY);
        let text = options.server_options.chaos_text(name);
        let Some(text) = text.filter(|_| wants_text) else {
            return self.refuse(
                Refusal::with_reason(rcode::REFUSED, NOT_AUTHORITATIVE),
                options,
                response,
            );
        };
        let type_class_and_ttl = [0, kind::TXT as u8, 0, CLASS_CH as u8, 0, 0, 0, 0];
        // The data of a TXT record is a length byte, followed by the text.
        let length = text.len() as u8;
        let data_length = (u16::from(length) + 1).to_be_bytes();
        let record = [&type_class_and_ttl[..], &data_length, &[length], text].concat();
        response.require(
            Section::Answer,
            Owner::at(QUESTION_AT, name),
            std::iter::once(&record[..]),
        );
        let truncated = response.truncated();
        response.finish(&self.header, rcode::NOERROR, true, options.opt(0, None));
        Outcome {
            truncated,
            ..options.outcome(rcode::NOERROR)
        }
    }

    fn max_length(&self, transport: Transport) -> usize {
        match (transport, &self.edns) {
            (Transport::Tcp, _) => MAX_TCP_RESPONSE_LENGTH,
            (Transport::Udp, Some(edns)) => edns.udp_limit(),
            (Transport::Udp, None) => usize::from(MIN_UDP_PAYLOAD),
        }
    }

    /// The addresses that select the answer. An empty client subnet counts as none (RFC 7871 section 7.1.2).
    fn client_address(&self, client: Client) -> ClientAddress {
        let subnet = self.edns.as_ref().and_then(|edns| edns.subnet.as_ref());
        ClientAddress {
            sender: client.address.into(),
            subnet: subnet
                .filter(|subnet| subnet.prefix > 0)
                .map(|subnet| subnet.address),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::example::example;

    const HEADER: &[u8] = b"\x00\x07\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00";
    const WWW: &[u8] = b"\x03wWw\x07example\x03com\x00\x00\x01\x00\x01";

    fn ask(message: &[u8]) -> Option<(Outcome, Vec<u8>)> {
        let published = example(2).unwrap();
        let client = Client {
            address: [10, 0, 0, 1].into(),
            port: 1024,
            transport: Transport::Udp,
        };
        let mut out = vec![1, 2, 3];
        let outcome = respond(
            &published.current(),
            message,
            client,
            &mut Worker::from_seed(1),
            &mut out,
        );
        outcome.map(|outcome| (outcome, out))
    }

    #[test]
    fn a_steered_name_is_answered_with_precomputed_records() {
        let (outcome, response) = ask(&[HEADER, WWW].concat()).unwrap();
        assert!(outcome.steered && outcome.code == rcode::NOERROR);
        assert_eq!(
            response[..12],
            *b"\x00\x07\x85\x00\x00\x01\x00\x03\x00\x00\x00\x00"
        );
        assert_eq!(&response[12..12 + WWW.len()], WWW);
        let first = &response[12 + WWW.len()..][..16];
        assert_eq!(
            first,
            b"\xC0\x0C\x00\x01\x00\x01\x00\x00\x00\x3c\x00\x04\xC0\x00\x01\x00"
        );
    }

    /// Queries a name with one label in `example.com`, with the client subnet 10.1.2.0/24 or 200.1.2.0/24.
    fn ask_example(label: &str, kind: u8, first_octet: u8) -> (Outcome, Vec<u8>) {
        let name = [&[label.len() as u8], label.as_bytes(), &WWW[4..17]].concat();
        let opt = b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x0b\x00\x08\x00\x07\x00\x01\x18\x00";
        let subnet = [first_octet, 1, 2];
        let question = [0, kind, 0, 1];
        let message = [&HEADER[..11], &[1], &name, &question, opt, &subnet].concat();
        ask(&message).unwrap()
    }

    /// The number of answers, and the type of the first.
    fn answers(response: &[u8], label: &str) -> (u8, u8) {
        let first = 12 + 1 + label.len() + 13 + 4;
        (response[7], response[first + 3])
    }

    #[test]
    fn a_pool_of_names_answers_with_a_cname_chain() {
        let (outcome, response) = ask_example("names", 1, 10);
        // The first name of the pool has one address in the zone.
        assert_eq!((outcome.code, answers(&response, "names")), (0, (2, 5)));
        assert!(outcome.steered);
        let (_, other_type) = ask_example("names", 28, 10);
        assert_eq!(answers(&other_type, "names"), (1, 5));
    }

    #[test]
    fn a_steered_cname_answers_for_every_type() {
        for (kind, count) in [(1, 4), (28, 1), (15, 1), (16, 1), (5, 1), (255, 1)] {
            let (outcome, response) = ask_example("to", kind, 10);
            assert_eq!(
                (outcome.code, answers(&response, "to")),
                (0, (count, 5)),
                "{kind}"
            );
        }
        for other_kind in [kind::KEY, kind::RRSIG, kind::NSEC] {
            assert_eq!(ask_example("to", other_kind as u8, 10).1[7], 0);
        }
    }

    #[test]
    fn servfail_is_limited_to_the_scope_of_its_clients() {
        for (label, kind) in [("fails", 1), ("shut", 1), ("shut", 15), ("shut", 255)] {
            assert_eq!(ask_example(label, kind, 10).0.code, rcode::NOERROR);
            let (outcome, response) = ask_example(label, kind, 200);
            assert_eq!((outcome.code, outcome.steered), (rcode::SERVFAIL, false));
            // No AA flag, and no records but the OPT record. It ends with prefix 24, scope 3 and the address.
            assert_eq!(response[2..12], *b"\x81\x02\x00\x01\x00\x00\x00\x00\x00\x01");
            assert!(response.ends_with(&[24, 3, 200, 1, 2]));
        }
        assert_eq!(ask_example("fails", 28, 200).0.code, rcode::NOERROR);
    }

    #[test]
    fn a_private_client_subnet_is_answered_by_the_senders_address() {
        let published = example(2).unwrap();
        let subnet =
            b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x0b\x00\x08\x00\x07\x00\x01\x18\x00\xff\xff\x02";
        let query = [&HEADER[..11], &[1], WWW, subnet].concat();
        for (sender, network) in [(10, 1), (200, 2)] {
            let client = Client {
                address: [sender, 0, 0, 1].into(),
                port: 1024,
                transport: Transport::Udp,
            };
            let mut out = Vec::new();
            respond(
                &published.current(),
                &query,
                client,
                &mut Worker::from_seed(1),
                &mut out,
            )
            .unwrap();
            let first = &out[12 + WWW.len()..][..16];
            assert_eq!(first[12..15], [192, 0, network]);
            // The scope covers private addresses only, not the source address.
            assert!(out.ends_with(&[24, 16, 255, 255, 2]));
        }
    }

    #[test]
    fn names_with_the_same_answer_count_as_one() {
        let table: [(&str, &[u8], &[u8]); 5] = [
            ("an existing name", b"\x03www", b"\x03www"),
            ("an alias", b"\x05alias", b"\x05alias"),
            ("an invented name that a wildcard matches", b"\x04made\x02up", b""),
            ("an invented name that does not exist", b"\x04made\x03www", b""),
            (
                "an invented name in a delegated zone",
                b"\x04made\x03sub",
                b"\x03sub",
            ),
        ];
        for (case, labels, counted) in table {
            let message = [HEADER, labels, &WWW[4..17], b"\x00\x01\x00\x01"].concat();
            let (outcome, response) = ask(&message).unwrap();
            let counts_as = &response[usize::from(outcome.counts_as)..QUESTION_AT + labels.len() + 13];
            assert_eq!(counts_as, [counted, &WWW[4..17]].concat(), "{case}");
        }
    }

    #[test]
    fn an_empty_answer_for_an_existing_name_is_not_expendable() {
        for (label, expected) in [("www", false), ("mail", false), ("invented", true), ("sub", true)] {
            let (outcome, response) = ask_example(label, kind::AAAA as u8, 10);
            assert_eq!((response[7], outcome.is_expendable()), (0, expected), "{label}");
        }
    }

    #[test]
    fn responses_and_short_messages_are_not_answered() {
        assert!(ask(&HEADER[..11]).is_none());
        assert!(ask(&[b"\x00\x07\x80\x00", &HEADER[4..], WWW].concat()).is_none());
    }

    #[test]
    fn the_first_error_determines_the_code() {
        let notify = [b"\x00\x07\x20\x00", &HEADER[4..], WWW, b"left over"].concat();
        assert_eq!(ask(&notify).unwrap().0.code, rcode::NOTIMP);
        assert_eq!(
            ask(&[HEADER, WWW, b"left over"].concat()).unwrap().0.code,
            rcode::FORMERR
        );
    }
}
