"""Commands say the price of checks, with the size of a real page."""

from tests.support.virtual_hosts import virtual_hosts
from tests.support.waiting import eventually

SCENARIO = "scenario health-check-only www.example.com --zone example.com --nameservers ns.example.net --enable"


def test_the_price_is_said_before_checks_are_created_and_shown_while_they_run(run):
    def output_of(command):
        done = run(*command.split())
        assert done.exit_code == 0, done.output
        return " ".join(done.output.split())

    with virtual_hosts({"www.example.com": 200, "pay.example.com": 200}) as port:
        create = f"{SCENARIO} --addresses 127.0.0.1 --protocol http --port {port} --interval 1 --timeout 1"
        price = "about 1.1 requests/s; it sends about 0.0023 Mbit/s"
        eventually(lambda: price in output_of(f"{create} --dry-run"))
        assert "about 1.1 requests/s" in output_of(create)
        eventually(lambda: price in output_of("show address 127.0.0.1"))
        assert "price_traffic" in output_of("show address 127.0.0.1 --json")
        share = "scenario health-check-only pay.example.com --pools-of www.example.com --enable"
        assert "each name's home page about every 15 s" in output_of(share)
        assert "about 2.1 requests/s" in output_of("unshare pay.example.com --dry-run")
        assert "about 2.1 requests/s" in output_of("unshare pay.example.com")
