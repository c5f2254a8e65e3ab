"""The routes of sign-in by OpenID Connect, which the console and `trunkline login` use."""

from trunkline import results
from trunkline.client.http import HttpConnection


class SignInClient(HttpConnection):
    """Only `confirm_terminal` and `sign_out` need a token."""

    def sign_in_offer(self) -> results.sign_in.SignInOffer:
        """The identity provider that users can sign in with."""
        return self.read(results.sign_in.SignInOffer, "GET", "/sign_in")

    def start_sign_in(self, console_url: str) -> results.sign_in.SignInStart:
        """Begins the sign-in of a browser that shows the console at this URL."""
        return self.read(results.sign_in.SignInStart, "POST", "/sign_in/start", json={"console_url": console_url})

    def finish_sign_in(self, console_url: str, verifier: str, code: str, error: str = "") -> results.sign_in.SignedIn:
        """Exchanges the provider's code for a token. `error` is what the provider has sent instead of a code."""
        body = {"console_url": console_url, "verifier": verifier, "code": code, "error": error}
        return self.read(results.sign_in.SignedIn, "POST", "/sign_in/finish", json=body)

    def invite_terminal(self, secret_hash: str, client: str) -> results.sign_in.TerminalInvitation:
        """Asks for a token whose secret has this SHA-256 hash. `client` names the user and machine that ask."""
        body = {"secret_hash": secret_hash, "client": client}
        return self.read(results.sign_in.TerminalInvitation, "POST", "/sign_in/terminal", json=body)

    def terminal_request(self, ticket: str) -> results.sign_in.TerminalRequest:
        """Who asks with this ticket, and whether a user has confirmed it."""
        return self.read(results.sign_in.TerminalRequest, "POST", "/sign_in/terminal/status", json={"ticket": ticket})

    def confirm_terminal(self, ticket: str, code: str) -> None:
        """Gives the terminal of this ticket the rights of the client's own token, which must come from a sign-in."""
        self.request("POST", "/v1/sign_in/confirm", json={"ticket": ticket, "code": code})

    def sign_out(self) -> None:
        """Revokes the client's own token, which must come from a sign-in."""
        self.request("POST", "/v1/sign_out")
