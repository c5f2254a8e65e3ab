"""Keeps many pages of the console open, as browsers do, but without rendering them.

Twenty real browsers would use the CPU time that is to be measured; users' browsers run on other machines.
"""

from __future__ import annotations

import ast
import asyncio
import os
import re
import sys
import uuid

import httpx
import socketio

QUERY = re.compile(r"query: (\{[^}]*\})")
"""The parameters of the WebSocket connection, in the text of a page."""


async def main(url: str, token: str, paths: list[str]) -> None:
    """Prints `ready` when all pages are open, and at the end of its input the number of updates that they received."""
    updates = 0
    async with httpx.AsyncClient(base_url=url, timeout=60, follow_redirects=True) as browser:
        await browser.post("/session", data={"token": token, "then": "/"}, headers={"Origin": url})
        cookie = "; ".join(f"{name}={value}" for name, value in browser.cookies.items())
        pages = []
        for path in paths:
            page = socketio.AsyncClient()

            @page.on("update")
            async def _(_: object) -> None:
                nonlocal updates
                updates += 1

            await _open(page, browser, path, cookie, url)
            pages.append(page)
        print("ready", flush=True)
        await asyncio.to_thread(sys.stdin.read)
        for page in pages:
            await page.disconnect()
    print(updates, flush=True)


async def _open(page: socketio.AsyncClient, browser: httpx.AsyncClient, path: str, cookie: str, url: str) -> None:
    answer = (await browser.get(path)).raise_for_status()
    match = QUERY.search(answer.text)
    if match is None:
        raise SystemExit(f"{path} has no connection parameters: was the token refused?")
    ids = {"document_id": str(uuid.uuid4()), "tab_id": str(uuid.uuid4())}
    query = {**ast.literal_eval(match[1]), **ids, "implicit_handshake": False}
    parameters = "&".join(f"{name}={value}" for name, value in query.items())
    options = {"headers": {"Cookie": cookie, "Origin": url}, "transports": ["websocket"]}
    await page.connect(f"{url}?{parameters}", socketio_path="/_nicegui_ws/socket.io", **options)
    if not await page.call("handshake", query):
        raise SystemExit(f"the console refused the connection of {path}")


if __name__ == "__main__":
    os.nice(19)  # in reality this work is done on other machines
    asyncio.run(main(sys.argv[1], sys.argv[2], sys.argv[3:]))
