"""The secret in the token file of a state folder."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from trunkline.control import tokens


def test_two_threads_that_find_no_secret_get_the_one_in_the_file(tmp_path, monkeypatch):
    both_found_none = threading.Barrier(2)
    new_secret = tokens.new_secret

    def new_secret_when_both_need_one():
        with suppress(threading.BrokenBarrierError):
            both_found_none.wait(0.2)
        return new_secret()

    monkeypatch.setattr(tokens, "new_secret", new_secret_when_both_need_one)
    file = tmp_path / "token"
    with ThreadPoolExecutor(2) as threads:
        secrets = set(threads.map(tokens.local_secret, [file, file]))
    assert secrets == {file.read_text().strip()}
