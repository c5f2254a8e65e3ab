"""What a node reports to the others about its last backup and its certificate."""

import os
from pathlib import Path

import pytest
import trustme

from tests.support.certificates import renew
from tests.support.in_process_node import NodeHarness
from trunkline.replication.members import Members
from trunkline.replication.upkeep import LAST_BACKUP
from trunkline.results.nodes import Upkeep
from trunkline.runtime.tls import validity

pytestmark = pytest.mark.anyio


async def test_the_status_of_a_node_has_its_last_backup_and_its_certificate(tmp_path: Path) -> None:
    members = Members(NodeHarness(tmp_path).node)
    certificate = tmp_path / "cert.pem"
    members.upkeep.certificate = certificate
    assert members.this().upkeep is None
    await members.upkeep.refresh()
    assert members.this().upkeep == Upkeep()

    renew(trustme.CA(), tmp_path)
    (tmp_path / LAST_BACKUP).touch()
    os.utime(tmp_path / LAST_BACKUP, (1000, 1000))
    await members.upkeep.refresh()
    assert members.this().upkeep == Upkeep(1000, *validity(certificate))
