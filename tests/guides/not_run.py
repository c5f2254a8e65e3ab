"""The commands of the guides that need something that a test does not have, and what is checked instead."""

from dataclasses import dataclass

from tests.guides.pages import PAGES, Page


@dataclass(frozen=True)
class NotRun:
    """`commands` are as on the page, without comments. `checked_by` is a make target or a file of tests."""

    commands: tuple[str, ...]
    needs: str
    checked_by: str
    instead: str


def commands_of_blocks(page: str, *texts: str) -> tuple[str, ...]:
    """The commands of the page's blocks that contain one of the texts."""
    blocks = tuple((language, block) for language, block in PAGES[page].blocks if any(text in block for text in texts))
    return tuple(command.text for command in Page(page, blocks).commands)


NOT_RUN = (
    NotRun(
        commands_of_blocks("drains", "--when-up"),
        needs="servers to deploy to, and minutes for the caches",
        checked_by="tests/guides/test_deployment_loop.py",
        instead="the loop restarts nginx on five servers while users load pages, without the wait for browsers",
    ),
    NotRun(
        ("trunkline listen --location ns1", "sudo trunkline join tl1.…"),
        needs="systemd, and the text of an invitation",
        checked_by="tests/guides/test_pasted_commands.py",
        instead="the story of Going live starts the node with the same options, and joins with the printed invitations",
    ),
    NotRun(
        ("trunkline listen --advertise https://203.0.113.1:8443",),
        needs="a service, and a machine whose address changes",
        checked_by="tests/guides/test_bad_days.py",
        instead="the test runs it on such a host, with a script in place of systemd",
    ),
    NotRun(
        ("trunkline login --url https://gtm.example.com:8443", "trunkline logout --url https://gtm.example.com:8443"),
        needs="an identity provider and a browser",
        checked_by="tests/console/test_sign_in.py",
        instead="the test starts both, and types the code",
    ),
    NotRun(
        ("make carriers",),
        needs="a terminal and its keys",
        checked_by="tests/stories/test_carriers_example.py",
        instead="the test presses the keys of the page, and compares the table",
    ),
    NotRun(
        ("make test", "make test-all"),
        needs="to run this test again",
        checked_by="make test-all",
        instead="CI runs it",
    ),
    NotRun(
        ("apt install ./dist/trunkline_*_amd64.deb",),
        needs="a built package and a new system",
        checked_by="make test-packages",
        instead="apt installs the package on a new Debian, where the tutorial then runs",
    ),
    NotRun(
        commands_of_blocks("installing", "micromamba create"),
        needs="micromamba and a package registry",
        checked_by="make test-packages",
        instead="a copy of this machine's Python is linked like that on a new Debian, where the package then runs",
    ),
    NotRun(
        ("dnf install ./dist/trunkline-*.x86_64.rpm",),
        needs="Fedora",
        checked_by="make test-upgrade",
        instead="rpm installs the package on a new Debian, where the tutorial then runs",
    ),
    NotRun(
        ("python3.15 -m venv /opt/trunkline", "/opt/trunkline/bin/pip install ./dist/trunkline-*_x86_64.whl"),
        needs="a built wheel and a package registry",
        checked_by="make test-packages",
        instead="uv installs the wheel in a new environment, where the tutorial then runs",
    ),
    NotRun(
        ('/opt/trunkline/bin/pip install "git+file://$PWD"',),
        needs="a package registry, and minutes to build the engine",
        checked_by="make test-git-install",
        instead="pip installs the last commit from its file URL in a new environment, where the tutorial then runs",
    ),
    NotRun(
        (
            "/opt/trunkline/bin/pip install -r packaging/requirements.txt",
            "/opt/trunkline/bin/pip install --no-deps .",
        ),
        needs="a package registry, and minutes to build the engine",
        checked_by="make install",
        instead="pip builds and installs the source with the versions of that file, for all tests",
    ),
    NotRun(
        (
            "systemctl daemon-reload",
            "systemctl enable --now trunkline",
            "systemctl restart trunkline",
            "systemctl reload trunkline",
        ),
        needs="a running systemd",
        checked_by="make test-packages",
        instead="ExecStart= and ExecReload= of the unit run as the service's user, on port 53 beside another resolver",
    ),
    NotRun(
        (
            "trunkline serve --user trunkline --dns 192.0.2.53:53 --state /var/lib/trunkline",
            "sudo -u trunkline env TRUNKLINE_STATE=/var/lib/trunkline trunkline show",
        ),
        needs="an installation that the user trunkline may read, and sudo",
        checked_by="tests/stories/test_privileges_dropped.py",
        instead="a node starts on port 53 with --user nobody; the stories of both pages run the commands as root",
    ),
    NotRun(
        commands_of_blocks("containers", "--volume ns", "--volume agent", "backup -", "docker compose"),
        needs="a built image, and Docker or Podman",
        checked_by="make test-containers",
        instead="it pastes them on two machines that are namespaces",
    ),
    NotRun(
        ("docker run --rm -it -v \"$PWD:/source:ro\" python:3.15 sh -c 'cp -r /source /demo && make -C /demo demo'",),
        needs="Docker and an image registry",
        checked_by="make demo",
        instead="the same command runs without a container",
    ),
    NotRun(
        commands_of_blocks("containers", "helm install"),
        needs="a Kubernetes cluster",
        checked_by="tests/project/test_helm_chart.py",
        instead="Helm renders the chart, the result is validated, and the scripts of its pods run",
    ),
    NotRun(
        (
            "certbot certonly --dns-rfc2136 --dns-rfc2136-credentials /etc/letsencrypt/trunkline.ini"
            " --dns-rfc2136-propagation-seconds 5 -d example.com -d '*.example.com'",
            "lego --email you@example.com --dns rfc2136 -d example.com -d '*.example.com' run",
            "acme.sh --issue --dns dns_nsupdate -d example.com -d '*.example.com'",
        ),
        needs="a certificate authority",
        checked_by="tests/guides/stories.py",
        instead="nsupdate writes a challenge with the server and key that the page gives each of these clients",
    ),
    NotRun(
        (
            "aliyun alidns DescribeDomainRecords --DomainName example.com --PageSize 500 > records.json",
            "aliyun alidns DescribeDNSSLBSubDomains --DomainName example.com --PageSize 100 > weights.json",
            "aliyun alidns DescribeCustomLines --DomainName example.com --PageSize 100 >> weights.json",
            "aliyun alidns ListCloudGtmInstanceConfigs --PageNumber 1 --PageSize 100 > gtm.json",
            "aliyun alidns ListCloudGtmAddressPools --PageNumber 1 --PageSize 100 >> gtm.json",
            "aliyun alidns ListCloudGtmAddresses --PageNumber 1 --PageSize 100 >> gtm.json",
            "aliyun alidns ListCloudGtmMonitorTemplates --PageNumber 1 --PageSize 100 >> gtm.json",
            "tccli dnspod DescribeRecordList --Domain example.com --Limit 3000 > records.json",
            "tccli dnspod DescribeDomainCustomLineList --Domain example.com > lines.json",
            "tccli dnspod DescribeLineGroupList --Domain example.com >> lines.json",
            "aws route53 list-resource-record-sets --hosted-zone-id ID --output json > records.json",
            "aws route53 list-health-checks --output json > checks.json",
            "aws route53 list-cidr-blocks --collection-id ID --output json"
            """ --query "{CollectionId: 'ID', CidrBlocks: CidrBlocks}" > blocks.json""",
        ),
        needs="an account at Alibaba Cloud, Tencent Cloud or AWS",
        checked_by="tests/guides/stories.py",
        instead="sample responses stand for their output, and the commands of the page convert them",
    ),
    NotRun(
        ("trunkline lines update",),
        needs="iptoasn.com",
        checked_by="tests/cli/commands/test_line_table_jobs.py",
        instead="the command downloads from a local server; the page's next command imports such a file",
    ),
    NotRun(
        ("trunkline lines fetch-provinces",),
        needs="GitHub",
        checked_by="tests/cli/commands/test_line_table_provinces.py",
        instead="the command downloads from a local server; the page's next command imports such files",
    ),
)


def bare(command: str) -> str:
    """The command in one line, without its comment."""
    return " ".join(command.partition("  # ")[0].replace("\\\n", " ").split())


LISTED = {bare(command) for entry in NOT_RUN for command in entry.commands}
