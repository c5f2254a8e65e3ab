//! Checks the EDNS options of a response: RFC 7871, 7873, 5001, 7828, 8914.

use _engine::client::Transport;

use crate::edns::{Opt, Subnet};
use crate::expected::{Expected, Kind};
use crate::steps::{NSID, TCP_IDLE};

const SUBNET: usize = 8;
const COOKIE: usize = 10;
const KEEPALIVE: usize = 11;
const EXTENDED_ERROR: usize = 15;
const WANTS_NSID: usize = 3;

/// Only queries with EDNS are answered with EDNS. The response has the options that the query asks for, and an
/// extended error if there is an error.
pub fn check(
    expected: &Expected,
    received: Option<&Opt>,
    code: u16,
    transport: Transport,
    all_options: bool,
) {
    assert_eq!(
        received.is_some(),
        expected.payload.is_some(),
        "EDNS on one side only"
    );
    let Some(received) = received else { return };
    for (option, _) in &received.options {
        let is_known = [SUBNET, COOKIE, KEEPALIVE, EXTENDED_ERROR, WANTS_NSID].contains(option);
        assert!(
            is_known && received.all(*option).len() == 1,
            "option {option} is unknown or repeated"
        );
    }
    let has_reason = !received.all(EXTENDED_ERROR).is_empty();
    assert!(
        !has_reason || (all_options && code != 0),
        "an extended error without an error"
    );
    let Some(sent) = expected.opt.as_ref() else {
        return;
    };
    assert_eq!(sent.dnssec_ok, received.dnssec_ok);
    echoes_subnet(sent, received);
    if matches!(expected.kind, Kind::Error(_)) {
        return;
    }
    match (sent.cookie().filter(|_| all_options), &received.all(COOKIE)[..]) {
        (None, []) => {}
        (Some(sent_cookie), [new_cookie]) => {
            assert!(new_cookie.len() == 24 && new_cookie[..9] == [&sent_cookie[..8], &[1]].concat())
        }
        _ => panic!("a cookie on one side only"),
    }
    let has_keepalive = all_options && transport == Transport::Tcp && !sent.all(KEEPALIVE).is_empty();
    let tenths = TCP_IDLE.to_be_bytes().to_vec();
    assert_eq!(
        received.all(KEEPALIVE),
        has_keepalive.then_some(&tenths).into_iter().collect::<Vec<_>>()
    );
    let wants_nsid = all_options && !sent.all(WANTS_NSID).is_empty();
    match received.all(WANTS_NSID)[..] {
        [] => assert!(
            !wants_nsid || transport == Transport::Udp,
            "there is room over TCP"
        ),
        [id] => assert!(wants_nsid && id == NSID),
        _ => unreachable!("no option comes twice"),
    }
}

/// Family, prefix and address must be copied, and the scope must be valid for the family.
fn echoes_subnet(sent: &Opt, received: &Opt) {
    match (sent.subnet().expect("a valid subnet"), &received.all(SUBNET)[..]) {
        (None, []) => {}
        (Some(sent_subnet), [data]) => {
            let returned = Subnet::of(data).expect("a valid subnet in the response");
            assert!(
                returned.scope == 0 || sent_subnet.prefix > 0,
                "a scope for an empty subnet"
            );
            assert_eq!(Subnet { scope: 0, ..returned }, sent_subnet);
        }
        _ => panic!("a subnet on one side only"),
    }
}
