"""The baseline: a server that returns each packet with recvmmsg and sendmmsg, without processing it."""

from compare.load import LOAD
from compare.servers.server import Server

MAX_RUN_SECONDS = 3600
"""The echo stops by itself after this time."""


class Echo(Server):
    """The echo's CPU time for each query is the cost of the kernel, which every other server has too."""

    name = "echo"
    has_answers = False

    def command(self) -> list[str]:
        """Runs the load generator's echo command."""
        return [str(LOAD), "echo", "--listen", f"{self.host}:{self.port}", "--seconds", str(MAX_RUN_SECONDS)]
