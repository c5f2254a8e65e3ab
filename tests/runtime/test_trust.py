"""Which certificate authorities outgoing connections trust."""

from pathlib import Path

import pytest
import trustme

from trunkline.runtime import trust


@pytest.mark.parametrize(("variable", "is_trusted"), [(None, True), ("SSL_CERT_FILE", False)])
def test_the_system_is_trusted_beside_the_list_of_python_unless_the_environment_names_a_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, variable: str | None, is_trusted: bool
) -> None:
    trustme.CA(organization_name="Our company").cert_pem.write_to_path(tmp_path / "system.pem")
    trustme.CA().cert_pem.write_to_path(tmp_path / "named.pem")
    monkeypatch.setattr(trust, "SYSTEM_BUNDLES", (str(tmp_path / "missing.pem"), str(tmp_path / "system.pem")))
    monkeypatch.delenv("SSL_CERT_FILE", raising=False)
    monkeypatch.delenv("SSL_CERT_DIR", raising=False)
    if variable:
        monkeypatch.setenv(variable, str(tmp_path / "named.pem"))
    assert ("Our company" in str(trust.trusting_context().get_ca_certs())) == is_trusted
