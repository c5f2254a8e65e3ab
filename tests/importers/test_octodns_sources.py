"""Each file that octoDNS reads for a zone is imported, or listed."""

from pathlib import Path

import pytest
import yaml
from octodns.manager import Manager
from octodns.zone import Zone

from tests.importers.imported import imported

OWN = {"class": "octodns.provider.yaml.YamlProvider", "directory": "./zones", "escaped_semicolons": True}
ZONE_FILE = "zones/example.com.yaml"
RECORD = "{type: A, value: 192.0.2.1}"


def configuration(common):
    providers = {"own": OWN, "common": OWN | {"directory": "common"} | common}
    zones = {"example.com.": {"sources": ["own", "common"], "targets": []}, "example.net.": {"alias": "example.com."}}
    return yaml.safe_dump({"providers": providers, "zones": zones})


@pytest.mark.slow_cases
@pytest.mark.filterwarnings("ignore:SplitYamlProvider")
@pytest.mark.parametrize("folder", [".", "zones"])
@pytest.mark.parametrize(
    ("common", "names"),
    [
        ({}, ["example.com.yaml"]),
        ({"shared_filename": False, "split_extension": False}, ["example.com.yaml"]),
        ({"split_extension": "."}, ["example.com.yaml", "example.com./a.yaml", "example.com./b.yaml"]),
        ({"class": "octodns.provider.yaml.SplitYamlProvider"}, ["example.com./a.yaml", "example.com./b.yaml"]),
        ({"shared_filename": "mail.yaml", "disable_zonefile": True}, ["mail.yaml"]),
        ({"ignore_missing_zones": True}, []),
    ],
)
def test_an_import_has_the_records_of_octodns_or_lists_the_missing_file(tmp_path, monkeypatch, common, names, folder):
    paths = [tmp_path / ZONE_FILE, *(tmp_path / "common" / name for name in names)]
    settings = tmp_path / "config" / "main.yaml"
    for name in ("zones", "config", "common/example.com."):
        (tmp_path / name).mkdir(parents=True)
    settings.write_text(configuration(common))
    for number, path in enumerate(paths):
        path.write_text(f"host{number}: {RECORD}")
    monkeypatch.chdir(tmp_path)
    expected = Zone("example.com.", [])
    for provider in Manager(str(settings)).providers.values():
        provider.populate(expected)
    monkeypatch.chdir(folder)

    def without(omitted):
        files = {str(path): path.read_text() for path in (settings, *paths) if path != omitted}
        return imported("octodns", files, ["example.com"])

    whole = without(None)
    assert (whole.differences, len(expected.records)) == ({}, len(paths))
    assert all(whole.records(record.fqdn[:-1], "A") for record in expected.records)
    for path in paths[1:]:
        [difference] = without(path).differences["example.com"]
        assert str(Path(*path.parts[-2:])) in difference


@pytest.mark.parametrize(
    "common",
    [{}, {"directory": "env/COMMON"}, {"ignore_missing_zones": True}, OWN | {"class": "plugin.SharedYamlProvider"}],
)
def test_a_source_whose_files_are_unknown_is_listed(common):
    result = imported("octodns", {"config.yaml": configuration(common), ZONE_FILE: f"www: {RECORD}"})
    [difference] = result.differences["example.com"]
    assert "its source common" in difference


def test_other_zones_and_a_second_configuration_are_named():
    result = imported("octodns", {"a.yaml": configuration({}), "b.yaml": configuration({}), ZONE_FILE: "{}"})
    assert "not read" in result.differences["a.yaml"][0]
    assert "example.net" in result.notes
