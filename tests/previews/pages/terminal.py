"""How operators reach the node: by the real command line, which runs in this process, or by the API."""

import io
import json
import os
import re
import shlex
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from typing import NamedTuple
from unittest.mock import patch

import httpx
from typer.main import get_command

from tests.previews.company import Json
from tests.previews.pages.network import CLOSED_PORT
from tests.previews.pages.scene import Reply
from tests.previews.pages.stage import Stage
from tests.support.harm import with_yes
from trunkline.__main__ import command_line

URL = f"http://127.0.0.1:{CLOSED_PORT}"
"""Nothing connects to it: requests are handed to the node's application."""

REFUSED = 14
COMMAND = get_command(command_line())


class Command(NamedTuple):
    """`file` is the text of a file that becomes the last argument, and `remark` says what it holds."""

    line: str
    file: str = ""
    remark: str = ""

    def __str__(self) -> str:
        return f"trunkline {self.line} {self.remark}".strip()


class Request(NamedTuple):
    method: str
    path: str
    body: Json | None = None

    def __str__(self) -> str:
        return f"{self.method} /v1{self.path} {json.dumps(self.body) if self.body else ''}".strip()


Change = Command | Request


class Terminal:
    def __init__(self, stage: Stage, folder: Path, token: str = "admin") -> None:
        self._token = token
        self._stage = stage
        self._folder = folder
        self._bodies: list[Json] = []

    def make(self, change: Change, *, refuses_harm: bool = False) -> Reply:
        """The reply of a command has only the warnings that it has printed."""
        self._bodies.clear()
        make = self._run if isinstance(change, Command) else self._request
        outcome, text = make(change, refuses_harm)
        warnings = [
            reason
            for body in self._bodies
            for warning, reason in zip(body.get("warnings", ()), body.get("warning_reasons", ()), strict=False)
            if "".join(warning["message"].split()) in "".join(text.split())
        ]
        harm = [body if _is_refusal(body) else body.get("harm") for body in self._bodies]
        return Reply(outcome, text, _codes_in(warnings), _codes_in(harm), tuple(warnings))

    def output_of(self, command: Command) -> str:
        reply = self.make(command)
        assert reply.outcome == "done", f"{command}: {reply.text}"
        return self._printed.getvalue()

    def _run(self, command: Command, refuses_harm: bool) -> tuple[str, str]:
        arguments = shlex.split(command.line)
        if command.file:
            path = self._folder / "gtm.yaml"
            path.write_text(command.file)
            arguments.append(str(path))
        arguments = [*arguments, "--refuse-harm"] if refuses_harm else with_yes(arguments)
        self._printed = io.StringIO()
        with (
            patch.dict(os.environ, TRUNKLINE_URL=URL, TRUNKLINE_TOKEN=self._token),
            patch.object(httpx.HTTPTransport, "handle_request", self._exchange),
            redirect_stdout(self._printed),
            redirect_stderr(io.StringIO()) as errors,
        ):
            code = _exit_code_of(arguments)
        return {0: "done", REFUSED: "refused"}.get(code, "invalid"), self._printed.getvalue() + errors.getvalue()

    def _request(self, request: Request, refuses_harm: bool) -> tuple[str, str]:
        url = httpx.URL(f"{URL}/v1{request.path}").copy_merge_params({"refuse_harm": refuses_harm})
        headers = {"Authorization": f"Bearer {self._token}"}
        response = self._exchange(httpx.Request(request.method, url, json=request.body, headers=headers))
        body = response.json()
        if response.is_success:
            return "done", "\n".join(warning["message"] for warning in body["warnings"])
        return "refused" if _is_refusal(body) else "invalid", body["message"]

    def _exchange(self, request: httpx.Request) -> httpx.Response:
        request.headers["Accept-Encoding"] = "identity"
        response = self._stage.send(request)
        assert not response.is_server_error, f"{request}: {response.text}"
        if response.content.startswith(b"{"):
            body = response.json()
            self._bodies.append(body["applied"] if isinstance(body.get("applied"), dict) else body)  # as of a scenario
        return httpx.Response(response.status_code, headers=response.headers, content=response.content)


def _exit_code_of(arguments: list[str]) -> int:
    try:
        COMMAND.main(arguments, "trunkline")
    except SystemExit as end:
        return end.code or 0
    return 0


def _is_refusal(body: Json) -> bool:
    return body.get("error") == "HarmRefused"


def _codes_in(value: object) -> frozenset[str]:
    return frozenset(re.findall(r'"code": "(\w+)"', json.dumps(value)))
