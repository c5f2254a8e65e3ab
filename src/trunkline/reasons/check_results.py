"""What each result of a health check means. Code that decides by a result reads its kind here.

Every code in `texts/checks.py` has one kind. A result that only another release knows arrives as text, and has none.
"""

from collections.abc import Mapping
from enum import Enum, auto


class Kind(Enum):
    """How far a check has got."""

    PAGE_PASSED = auto()
    PASSED = auto()
    """With another protocol than HTTP."""
    PAGE_FAILED = auto()
    """The server has sent an HTTP status."""
    REFUSED_CERTIFICATE = auto()
    CLOSED = auto()
    """The server has closed the connection in place of a response."""
    NO_RESPONSE = auto()
    """Any other failure without the response of a web server."""
    TURNED_AWAY = auto()
    """A rate limit or a firewall has responded, so the check says nothing."""
    CANNOT_CHECK = auto()
    """The location is unable to run the check."""
    NO_RESULT = auto()
    """A cause or a note inside a result, a summary of results, or advice."""


_CODES = {
    Kind.PAGE_PASSED: "http_ok",
    Kind.PASSED: "connected answered not_refused packets_back dns_ok grpc_ok accepts_writes read_only",
    Kind.PAGE_FAILED: """
        http_retry_later http_status http_without_text http_text_late http_status_unlisted http_with_text
        http_with_pattern http_without_pattern http_body_late http_no_body http_encoded redirects redirect_invalid
    """,
    Kind.REFUSED_CERTIFICATE: "certificate_untrusted",
    Kind.CLOSED: "hung_up connection_reset connection_closed connection_lost",
    Kind.NO_RESPONSE: """
        no_answer no_answer_yet other_answer tcp_other_reply tcp_no_reply tcp_closed packets_lost no_packet dns_rcode
        dns_answer not_dns dns_other_question grpc_state grpc_http grpc_status grpc_no_service grpc_no_health not_grpc
        not_grpc_health refused network_unreachable host_unreachable router_forbids port_without_tls port_speaks_tls
        tls_closed tls_name_refused tls_internal_error tls_version_refused tls_handshake_refused
        tls_client_certificate tls_client_certificate_refused tls_failed name_unknown name_late not_http
        not_http_start http_switches http_long_head http_cut_short not_http2 http2_long_frame http1_only http2_aborted
        http2_shutdown http2_refused http_impossible route_lost database_error database_without_tls not_database
        login_unanswered no_writes tls_unanswered closed_without_tls
    """,
    Kind.TURNED_AWAY: "http_rate_limited http_challenged",
    Kind.CANNOT_CHECK: "cannot_check cannot_check_error",
    Kind.NO_RESULT: """
        failing_at at_locations stale_verdict recovering recovering_until at_addresses expected_beginning
        expected_match expected_no_match expected_reply unexpected_status failed_site_passes site_fails_with_status
        last_known_status unless_users_refused pass_login pass_firewall avoid_other_host follow_redirect
        passes_with_status check_turned_away passes_with_copy bypass_cache http_expired_copy certificate_expired
        certificate_expires_today certificate_expires browsers_refuse refused_certificates certificate_of_servers
        server_certificates certificate_not_yet_valid certificate_self_signed certificate_of_unknown_authority
        certificate_of_other_name client_certificate_expired certificates_unusable header_without_colon invalid_length
        different_lengths invalid_chunk_size no_port header_variable_missing header_variable_invalid no_transport
        may_not_ping no_descriptors no_descriptors_here no_buffers no_memory no_threads no_free_port no_free_udp_port
        no_address_family not_permitted no_route destination_denied reports_after_pause process_paused resolver_busy
        resolver_silent resolver_failed reference_silent nothing_responds references_silent expected_service
        loopback_denied host_blocked login_refused awaits_active_member standby
    """,
}

KINDS: Mapping[str, Kind] = {code: kind for kind, codes in _CODES.items() for code in codes.split()}


def _codes_of(*kinds: Kind) -> frozenset[str]:
    return frozenset(code for code, kind in KINDS.items() if kind in kinds)


PASSES = _codes_of(Kind.PAGE_PASSED, Kind.PASSED)
FAILURES = _codes_of(Kind.PAGE_FAILED, Kind.REFUSED_CERTIFICATE, Kind.CLOSED, Kind.NO_RESPONSE, Kind.TURNED_AWAY)
RESPONSES = _codes_of(Kind.PAGE_PASSED, Kind.PAGE_FAILED, Kind.TURNED_AWAY)
REFUSED_CERTIFICATE = _codes_of(Kind.REFUSED_CERTIFICATE)
CLOSED = _codes_of(Kind.CLOSED)
TURNED_AWAY = _codes_of(Kind.TURNED_AWAY)
CANNOT_CHECK = _codes_of(Kind.CANNOT_CHECK)

FLAWS = ("certificate_expired", "certificate_expires_today", "certificate_expires", "browsers_refuse")
"""The notes with which a check reports a certificate, the worst first."""

OF_OTHER_NAME = ("certificate_of_other_name", "certificate_for_another_name")

DEPENDS_ON_LOCATION = ("certificate_of_unknown_authority", "certificate_expired", "certificate_not_yet_valid")
"""Missing root certificates or a wrong clock cause these refusals of a good certificate."""

UNSUITABLE_LOCATION = ("no_route", "destination_denied", "loopback_denied")
"""With these obstacles, a location can never check a server."""
