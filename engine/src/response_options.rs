//! EDNS options of a response that do not depend on the answer: cookie, keepalive and NSID.

use crate::client::{Client, Transport};
use crate::cookie::{Cookie, Validity};
use crate::error::Malformed;
use crate::outcome::Outcome;
use crate::server_options::ServerOptions;
use crate::wire::edns::Edns;
use crate::wire::opt::{ExtendedError, Opt, OptionValues, reserved_size};

/// The options for one response.
pub struct ResponseOptions<'a> {
    /// The server's settings, such as its cookie secrets and its NSID.
    pub server_options: &'a ServerOptions,
    /// The OPT record of the query, if it has one.
    pub edns: Option<&'a Edns<'a>>,
    /// The values that are sent in the response.
    pub values: OptionValues<'a>,
    /// The result of checking the cookie; `None` if the query has none, or if cookies are disabled.
    pub cookie: Result<Option<Validity>, Malformed>,
}

impl<'a> ResponseOptions<'a> {
    /// The options that the query asks for; most queries ask for none. `now` returns seconds since 1970, and is called
    /// only if needed.
    pub fn of(
        server_options: &'a ServerOptions,
        edns: Option<&'a Edns<'a>>,
        client: Client,
        now: impl FnOnce() -> u32,
    ) -> Self {
        let mut options = Self {
            server_options,
            edns,
            values: OptionValues::default(),
            cookie: Ok(None),
        };
        let Some(edns) = edns.filter(|edns| !edns.malformed) else {
            return options;
        };
        if let Some(cookie) = edns.cookie.filter(|_| !server_options.secrets.is_empty()) {
            let checked = Cookie::check(&server_options.secrets, cookie, client.address, now());
            options.values.cookie = checked.ok().flatten().map(|cookie| cookie.reply);
            options.cookie = checked.map(|cookie| cookie.map(|cookie| cookie.validity));
        }
        if edns.wants_keepalive && client.transport == Transport::Tcp && server_options.tcp_idle > 0 {
            options.values.keepalive = Some(server_options.tcp_idle);
        }
        if edns.wants_nsid {
            options.values.nsid = &server_options.nsid;
        }
        options
    }

    /// The number of bytes to reserve for the OPT record.
    pub fn size(&self) -> usize {
        self.edns.map_or(0, |edns| reserved_size(edns, &self.values))
    }

    /// The OPT record for the response; `None` if the query had none.
    pub fn opt(&self, scope: u8, reason: Option<ExtendedError>) -> Option<Opt<'_>> {
        self.edns.map(|edns| Opt {
            edns,
            scope,
            compact_ok: false,
            values: &self.values,
            reason: reason.filter(|_| self.server_options.extended_errors),
        })
    }

    /// An outcome with this code and the result of the cookie check. The caller sets the fields that depend
    /// on the answer.
    pub fn outcome(&self, code: u8) -> Outcome {
        Outcome {
            has_valid_cookie: self.cookie == Ok(Some(Validity::Valid)),
            ..Outcome::new(code)
        }
    }
}
