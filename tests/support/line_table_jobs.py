"""Starts jobs that change the line table of a node in this process, and waits for them."""

from collections.abc import AsyncIterator

from tests.support.in_process_node import NodeHarness
from tests.support.waiting import wait_until
from trunkline.control.line_table.jobs import start_with_file
from trunkline.line_tables.jobs import Job, JobRequest


async def body(text: bytes) -> AsyncIterator[bytes]:
    yield text


async def import_table(harness: NodeHarness, file: str = "list.txt", name: str = "mine") -> Job:
    request = JobRequest("import", name, file=file, line="unicom", force=True)
    return await start_with_file(harness.node, request, body(b"8.8.8.0/24\n"))


async def wait_for_end(harness: NodeHarness, job: Job) -> Job:
    await wait_until(lambda: harness.line_tables.jobs.find(job.id).state != "running")
    return harness.line_tables.jobs.find(job.id)
