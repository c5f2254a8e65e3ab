//! Signs with the private key of a zone: ECDSA with the curve P-256 and SHA-256 (RFC 6605).

use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};

use crate::error::Unreadable;

/// The number of this algorithm in DNSKEY and RRSIG records.
pub const ALGORITHM: u8 = 13;
/// The length of a signature in bytes.
pub const SIGNATURE_LENGTH: usize = 64;
/// The byte that precedes the coordinates of an uncompressed point of the curve.
const UNCOMPRESSED: u8 = 4;

/// An ECDSA signature: the numbers r and s, with 32 bytes each.
pub type Signature = [u8; SIGNATURE_LENGTH];

/// A key of a zone.
#[derive(Debug)]
pub struct SigningKey {
    /// The key tag (RFC 4034 appendix B).
    pub tag: u16,
    /// The first 16 bytes of the public key. Unlike tags, they are never the same for two keys in practice.
    pub id: u128,
    pair: EcdsaKeyPair,
}

impl SigningKey {
    /// Creates a key. `public` has the two coordinates, as in the DNSKEY record. Returns an error if `public` and
    /// `private` are not a pair.
    pub fn new(tag: u16, private: &[u8; 32], public: &[u8; 64]) -> Result<Self, Unreadable> {
        let point = [&[UNCOMPRESSED], &public[..]].concat();
        let algorithm = &ECDSA_P256_SHA256_FIXED_SIGNING;
        let pair =
            EcdsaKeyPair::from_private_key_and_public_key(algorithm, private, &point, &SystemRandom::new());
        let invalid = |_| Unreadable::new(format!("the key with tag {tag} is invalid"));
        Ok(Self {
            tag,
            id: public.first_chunk().map_or(0, |id| u128::from_be_bytes(*id)),
            pair: pair.map_err(invalid)?,
        })
    }

    /// Signs `data`. Returns `None` if the operating system cannot provide random numbers.
    pub fn sign(&self, data: &[u8]) -> Option<Signature> {
        let signature = self.pair.sign(&SystemRandom::new(), data).ok()?;
        signature.as_ref().try_into().ok()
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// The key of the example in RFC 6605 section 6.1.
    const PRIVATE: [u8; 32] = *b"\x19\x4e\x92\x9d\x0f\xce\xbb\xec\x42\xe5\x1b\xa6\xb8\x85\x08\xb8\
        \x96\x6d\x79\x74\xf6\xcf\x43\xbf\xa2\x4d\x6c\xdf\xc1\x2d\xea\x64";
    const PUBLIC: [u8; 64] = *b"\x1a\x88\xc8\x86\x15\xd4\x37\xfb\xb8\xbf\x9e\x19\x42\xa1\x92\x9f\
        \x28\x56\x27\x06\xae\x6c\x2b\xd3\x99\xe7\xb1\xbf\xb6\xd1\xe9\xe7\
        \x5b\x92\xb4\xaa\x42\x91\x7a\xe1\xc6\x1b\x70\x1e\xf0\x35\xc3\xfe\
        \x7b\xe3\x00\x9c\xba\xfe\x5a\x2f\x71\x31\x6c\x90\x2d\xcf\x0d\x00";

    /// A key for tests.
    pub fn key() -> SigningKey {
        SigningKey::new(55_648, &PRIVATE, &PUBLIC).unwrap()
    }

    #[test]
    fn a_public_key_of_another_private_key_is_refused() {
        let error = SigningKey::new(7, &[1; 32], &PUBLIC).unwrap_err();
        assert_eq!(error.0, "the key with tag 7 is invalid");
        assert!(!format!("{:?}", key()).contains("25, 78, 146"));
    }
}
