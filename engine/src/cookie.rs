//! Server cookies: by returning its cookie, a client proves that its address is not forged (RFC 7873, RFC 9018).

use std::hash::Hasher;
use std::net::IpAddr;

use siphasher::sip::SipHasher24;

use crate::error::Malformed;
use crate::server_options::Secret;

/// The length of our cookies in bytes: the client part and the server part.
pub const COOKIE_LENGTH: usize = 24;
const CLIENT_PART_LENGTH: usize = 8;
/// The offset of the time. The client part, the version and three reserved bytes precede it.
const TIME_AT: usize = CLIENT_PART_LENGTH + 4;
/// The offset of the hash, which follows the time.
const HASH_AT: usize = TIME_AT + 4;
/// Valid lengths of a client part with any server part (RFC 7873 section 4).
const LENGTHS_WITH_SERVER_PART: std::ops::RangeInclusive<usize> = 16..=40;
const VERSION: u8 = 1;
/// How long a cookie is valid, in seconds (RFC 9018 section 4.3).
const MAX_AGE: i32 = 3600;
/// How far the time of a cookie may be in the future, in seconds.
const MAX_CLOCK_SKEW: i32 = 300;
/// The age in seconds above which a valid cookie is replaced.
const RENEWAL_AGE: i32 = 1800;

/// The result of checking the cookie in a query.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Validity {
    /// The client sent only its own part, because it has not received a server part yet.
    New,
    /// The server part is invalid or expired, or was made for another address.
    Invalid,
    /// The cookie was made for this address and has not expired.
    Valid,
}

/// The result of checking a query's cookie, and the cookie for the response.
#[derive(Debug, Clone, Copy)]
pub struct Cookie {
    /// Whether the query's cookie is valid.
    pub validity: Validity,
    /// Client part and server part for the response.
    pub reply: [u8; COOKIE_LENGTH],
}

impl Cookie {
    /// Checks the data of a cookie option that `address` sent at `now` (seconds since 1970). `secrets` has the
    /// current secret first, followed by previous secrets that are still accepted.
    ///
    /// Returns `None` if there is no secret, and `Malformed` if the length is invalid.
    pub fn check(
        secrets: &[Secret],
        option: &[u8],
        address: IpAddr,
        now: u32,
    ) -> Result<Option<Self>, Malformed> {
        if option.len() != CLIENT_PART_LENGTH && !LENGTHS_WITH_SERVER_PART.contains(&option.len()) {
            return Err(Malformed);
        }
        let (Some(client_part), Some(current_secret)) =
            (option.first_chunk::<CLIENT_PART_LENGTH>(), secrets.first())
        else {
            return Ok(None);
        };
        let new_cookie = || make(current_secret, *client_part, address, now);
        let (validity, reply) = match <&[u8; COOKIE_LENGTH]>::try_from(option) {
            Err(_) if option.len() == CLIENT_PART_LENGTH => (Validity::New, new_cookie()),
            Err(_) => (Validity::Invalid, new_cookie()),
            Ok(received) => {
                let age = age(received, now);
                let is_recent = (-MAX_CLOCK_SKEW..=MAX_AGE).contains(&age);
                let secret_index = secrets
                    .iter()
                    .position(|secret| was_made_with(secret, received, address));
                // A valid cookie is returned unchanged only if it is young and was made with the current
                // secret (index 0).
                match secret_index {
                    Some(0) if is_recent && age <= RENEWAL_AGE => (Validity::Valid, *received),
                    Some(_) if is_recent => (Validity::Valid, new_cookie()),
                    _ => (Validity::Invalid, new_cookie()),
                }
            }
        };
        Ok(Some(Self { validity, reply }))
    }
}

fn make(
    secret: &Secret,
    client_part: [u8; CLIENT_PART_LENGTH],
    address: IpAddr,
    now: u32,
) -> [u8; COOKIE_LENGTH] {
    let mut cookie = [0; COOKIE_LENGTH];
    cookie[..CLIENT_PART_LENGTH].copy_from_slice(&client_part);
    cookie[CLIENT_PART_LENGTH] = VERSION;
    cookie[TIME_AT..HASH_AT].copy_from_slice(&now.to_be_bytes());
    let hash = hash(secret, &cookie, address);
    cookie[HASH_AT..].copy_from_slice(&hash);
    cookie
}

/// Whether the hash in the cookie matches this secret and address. The cookie's reserved bytes may have any value,
/// and are hashed as they were received.
fn was_made_with(secret: &Secret, cookie: &[u8; COOKIE_LENGTH], address: IpAddr) -> bool {
    cookie[CLIENT_PART_LENGTH] == VERSION && cookie[HASH_AT..] == hash(secret, cookie, address)
}

/// Seconds since the cookie was made, by serial number arithmetic (RFC 1982).
fn age(cookie: &[u8; COOKIE_LENGTH], now: u32) -> i32 {
    let mut time = [0; 4];
    time.copy_from_slice(&cookie[TIME_AT..HASH_AT]);
    now.wrapping_sub(u32::from_be_bytes(time)) as i32
}

fn hash(secret: &Secret, cookie: &[u8; COOKIE_LENGTH], address: IpAddr) -> [u8; 8] {
    let mut hasher = SipHasher24::new_with_key(secret);
    hasher.write(&cookie[..HASH_AT]);
    match address {
        IpAddr::V4(address) => hasher.write(&address.octets()),
        IpAddr::V6(address) => hasher.write(&address.octets()),
    }
    hasher.finish().to_le_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECRET: Secret = *b"\xe5\xe9\x73\xe5\xa6\xb2\xa4\x3f\x48\xe7\xdc\x84\x9e\x37\xbf\xcf";
    const OTHER: Secret = [7; 16];
    const NOW: u32 = 1_559_731_985;

    fn check_cookie(secrets: &[Secret], option: &[u8], now: u32) -> Cookie {
        let address = [198, 51, 100, 100].into();
        Cookie::check(secrets, option, address, now).unwrap().unwrap()
    }

    /// RFC 9018 appendix A.1.
    #[test]
    fn cookies_match_the_test_vectors_of_the_rfc() {
        let client = b"\x24\x64\xc4\xab\xcf\x10\xc9\x57";
        let cookie = check_cookie(&[SECRET], client, NOW);
        let server = b"\x01\x00\x00\x00\x5c\xf7\x9f\x11\x1f\x81\x30\xc3\xee\xe2\x94\x80";
        assert_eq!(cookie.reply[..8], *client);
        assert_eq!(cookie.reply[8..], *server);
        assert_eq!(cookie.validity, Validity::New);
    }

    /// RFC 9018 appendices A.3 and A.4.
    #[test]
    fn cookies_with_reserved_bytes_or_the_previous_secret_are_valid() {
        let received = b"\xfc\x93\xfc\x62\x80\x7d\xdb\x86\x01\xab\xcd\xef\x5c\xf7\x8f\x71\xa3\x14\x22\x7b\x66\x79\xeb\xf5";
        let address = [203, 0, 113, 203].into();
        let cookie = Cookie::check(&[SECRET], received, address, 1_559_728_000).unwrap();
        assert_eq!(cookie.unwrap().validity, Validity::Valid);

        let previous = *b"\xdd\x3b\xdf\x93\x44\xb6\x78\xb1\x85\xa6\xf5\xcb\x60\xfc\xa7\x15";
        let current = *b"\x44\x55\x36\xbc\xd2\x51\x32\x98\x07\x5a\x5d\x37\x96\x63\xc9\x62";
        let received = b"\x22\x68\x1a\xb9\x7d\x52\xc2\x98\x01\x00\x00\x00\x5c\xf7\xc5\x79\x26\x55\x6b\xd0\x93\x4c\x72\xf8";
        let address = "2001:db8:220:1:59de:d0f4:8769:82b8".parse().unwrap();
        let cookie = Cookie::check(&[current, previous], received, address, 1_559_741_961)
            .unwrap()
            .unwrap();
        assert_eq!(cookie.validity, Validity::Valid);
        let server = b"\x01\x00\x00\x00\x5c\xf7\xc6\x09\xa6\xbb\x79\xd1\x66\x25\x50\x7a";
        assert_eq!(cookie.reply[8..], *server);
    }

    #[test]
    fn the_age_decides_whether_a_cookie_is_valid_and_renewed() {
        let table = [
            (0, Validity::Valid, true),
            (1800, Validity::Valid, true),
            (1801, Validity::Valid, false),
            (3600, Validity::Valid, false),
            (3601, Validity::Invalid, false),
            (-300, Validity::Valid, true),
            (-301, Validity::Invalid, false),
        ];
        // The 32-bit clock wraps in the year 2106.
        for start in [NOW, u32::MAX, 100] {
            let received = check_cookie(&[SECRET], &[7; 8], start).reply;
            for (age, validity, is_unchanged) in table {
                let cookie = check_cookie(&[SECRET], &received, start.wrapping_add_signed(age));
                assert_eq!(
                    (cookie.validity, cookie.reply == received),
                    (validity, is_unchanged),
                    "{age}"
                );
            }
        }
    }

    #[test]
    fn only_known_secrets_are_valid() {
        let received = check_cookie(&[OTHER], &[7; 8], NOW).reply;
        let fresh = check_cookie(&[SECRET], &[7; 8], NOW).reply;
        for (secrets, validity) in [
            (&[SECRET, OTHER][..], Validity::Valid),
            (&[SECRET], Validity::Invalid),
        ] {
            let cookie = check_cookie(secrets, &received, NOW);
            assert_eq!((cookie.validity, cookie.reply), (validity, fresh));
        }
    }

    #[test]
    fn a_cookie_is_valid_for_one_address_client_part_and_version() {
        let received = check_cookie(&[SECRET], &[7; 8], NOW).reply;
        let elsewhere = Cookie::check(&[SECRET], &received, [198, 51, 100, 101].into(), NOW);
        assert_eq!(elsewhere.unwrap().unwrap().validity, Validity::Invalid);
        for at in 0..COOKIE_LENGTH {
            let mut damaged = received;
            damaged[at] ^= 1;
            assert_eq!(
                check_cookie(&[SECRET], &damaged, NOW).validity,
                Validity::Invalid,
                "{at}"
            );
        }
    }

    #[test]
    fn cookies_of_other_lengths_are_malformed() {
        for length in 0..50 {
            let result = Cookie::check(&[SECRET], &vec![0; length], [127, 0, 0, 1].into(), NOW);
            assert_eq!(
                result.is_ok(),
                length == 8 || (16..=40).contains(&length),
                "{length}"
            );
        }
    }
}
