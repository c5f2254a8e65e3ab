# The targets of this repository. `make` without arguments lists those with a description, in the groups that `##@` begins.
SHELL := /bin/bash
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:

VENV := .venv
BIN := $(VENV)/bin
INSTALLED := $(VENV)/.installed
IS_USABLE := import sys, venv, ensurepip; sys.exit(sys.version_info < (3, 11))
PYTHON ?= $(shell for python in python3 python3.14 python3.13 python3.12 python3.11 $(CURDIR)/$(BIN)/python; do \
	$$python -c '$(IS_USABLE)' 2>/dev/null && echo $$python && break; done)
CHECK_SYSTEM = sh packaging/check_system.sh && { "$(PYTHON)" -c '$(IS_USABLE)' 2>/dev/null || \
	{ echo "trunkline needs Python 3.11 or newer with venv (Debian: python3-venv): install it, or name it as in make PYTHON=/path/to/python3" >&2; exit 1; }; }
PACKAGING = --no-print-directory --file packaging/Makefile PYTHON=$(PYTHON)
ENGINE_SOURCES := engine/Cargo.toml engine/Cargo.lock engine/xdp/Cargo.toml $(shell find engine/src engine/xdp/src -name '*.rs')
# Without a Rust that is new enough, one is fetched into this folder.
RUST := .cache/rust
FETCH_RUST = $(PYTHON) packaging/fetch_rust.py $(RUST)
export PATH := $(CURDIR)/$(RUST)/bin:$(PATH)
# Cargo keeps its crates in the home folder, which a user such as nobody lacks.
ifeq ($(shell test -w "$$HOME" && echo writable),)
export CARGO_HOME ?= $(CURDIR)/.cache/cargo
endif
# Cargo cannot reach the job server that MAKEFLAGS names, and would warn of it.
IN_ENGINE := cd engine && MAKEFLAGS= cargo
# Tests and benchmarks start Python hundreds of times: without cached bytecode each would compile all modules again.
unexport PYTHONDONTWRITEBYTECODE
LOAD := bench/load/target/release/load
LOAD_SOURCES := bench/load/Cargo.toml bench/load/Cargo.lock $(shell find bench/load/src engine/xdp/src -name '*.rs')
IN_LOAD := cd bench/load && MAKEFLAGS= cargo
NEWEST_PYTHON := 3.14
NEWEST := .cache/python$(NEWEST_PYTHON)
SITE_VENV := .cache/site-tools
SITE_TOOLS := $(SITE_VENV)/.installed

.PHONY: help install rust run carriers cluster demo test-carriers outages simulation previews dist release test-packages test-git-install test-upgrade test-systemd test-rolling-upgrade image test-image test test-all build-tests test-python install-newest-python test-newest-python test-engine test-load check lint lint-engine lint-load lint-python types bench performance browser tools screenshots measure faults cluster-faults secondaries coverage fuzz fuzz-api docs translations site requirements audit clean

help:
	@sed -nE 's/^##@ (.*)/\n\1/p; s/^([a-z-]+):[^#]*## /  \1\t/p' Makefile | expand -t 24 | tail -n +2

##@ Everyday

run: install ## start the tutorial: three HTTP servers and one node, DNS on 127.0.0.1:5300, HTTP on 127.0.0.1:8300, the console on 127.0.0.1:8301
	@$(BIN)/trunkline demo --state .trunkline

# Each worker would load all tests and start its own nodes, which takes about a minute of CPU time.
test: WORKERS ?= 0
test: install ## run the quick tests, Python's and the engine's; they need no other programs; WORKERS=4: in four processes
	@$(MAKE) --no-print-directory --jobs 2 test-python test-engine WORKERS=$(WORKERS) MARKERS="not slow"

check: lint types ## check format, lint rules, types and layers

docs: install ## write docs/reference and examples/scenarios from the code
	$(BIN)/python scripts/write_line_names.py
	$(BIN)/python scripts/write_reference.py
	$(BIN)/python scripts/write_scenarios.py

install: $(INSTALLED) ## create .venv with trunkline, its engine and the development tools

clean: ## remove generated files: the environment, builds, caches, the state of `make run`
	rm -rf $(VENV) .trunkline .cache .pytest_cache .mypy_cache .ruff_cache .hypothesis build dist
	rm -rf engine/target engine/fuzz/target bench/load/target src/trunkline/*.so
	find . -name __pycache__ -prune -exec rm -rf {} +

##@ Examples

demo: install ## run the tutorial on free ports: failures, recovery, disable, enable; fails if any answer is wrong
	@$(BIN)/python examples/carrier-failover/demo.py

carriers: install ## start three carriers' networks on this machine, and see who gets which server while you cut paths
	@$(BIN)/python examples/carriers/run.py

cluster: install ## start three nodes that share their documents in etcd, with the tutorial's example
	@$(BIN)/python examples/cluster/run.py

##@ More tests

# Slow tests spend most of their time waiting, so two cores can run more than two processes.
test-all: WORKERS ?= 4
test-all: install $(SITE_TOOLS) ## run the quick tests and the slow ones: browser, stories, guides, other servers; `make tools` installs what they need; SHORT=1: without repetitions
	@$(MAKE) --no-print-directory --jobs 3 test-python test-engine test-load WORKERS=$(WORKERS) $(if $(SHORT),MARKERS="$(if $(ONLY_SLOW),slow and )not repeated",LONG_RUNS=1)

# Builds what `test-all` needs, and runs no test. Collecting caches the bytecode, which each worker would compile itself.
build-tests: install $(SITE_TOOLS)
	$(BIN)/pytest --collect-only --quiet | tail -n 3
	@$(MAKE) --no-print-directory build-rust-tests

.PHONY: build-rust-tests
build-rust-tests:
	$(IN_ENGINE) test --locked --quiet --lib --no-run
	$(IN_LOAD) test --locked --quiet --no-run

test-python: install
	$(BIN)/pytest --numprocesses $(or $(WORKERS),auto) --dist loadfile --no-loadscope-reorder -m "$(MARKERS)"

install-newest-python: $(NEWEST)/.installed

test-newest-python: install-newest-python ## run Python's quick tests in one process on the newest supported Python, which it fetches
	@$(NEWEST)/venv/bin/python --version
	$(NEWEST)/venv/bin/pytest -m "not slow"

test-engine: install
	@$(FETCH_RUST)
	$(IN_ENGINE) test --locked --quiet --lib

test-load: install
	$(IN_LOAD) test --locked --quiet

tools: browser ## install the programs that some tests need: Chromium, dig, BIND, Knot DNS, NSD, PowerDNS, dnsdist, readers of dnstap, logrotate, Unbound, systemd-analyze, libfaketime, Prometheus, nginx, Redis, Exim, mmdebstrap, rpm, Zsh, Fish, Helm, an identity provider
	PYTHONPATH=bench python3 -c "from compare.servers.debian import install; install(['bind9-dnsutils', 'bind9-utils', 'bind9', 'knot', 'nsd', 'pdns-server', 'pdns-recursor', 'unbound', 'pdns-backend-sqlite3', 'dnsdist', 'golang-github-dnstap-golang-dnstap-cli', 'fstrm-bin', 'logrotate', 'sqlite3', 'systemd', 'libfaketime', 'iproute2', 'nftables', 'etcd-server', 'prometheus', 'nginx', 'redis-server', 'exim4-daemon-light', 'mmdebstrap', 'rpm', 'zsh', 'fish'])"
	@packaging/helm/install.sh
	@tests/support/install_identity_provider.sh

browser: ## install Chromium and a Chinese font from Debian, for the console's tests and screenshots
	@command -v chromium >/dev/null && command -v chromium-headless-shell >/dev/null || { apt-get update -qq && \
		apt-get install -y -qq --no-install-recommends chromium chromium-headless-shell fonts-noto-cjk >/dev/null; }

lint: lint-engine lint-load lint-python ## check format and lint rules of Python and Rust, and the glossary's terms

lint-engine: install
	$(IN_ENGINE) fmt --all --check
	$(IN_ENGINE) clippy --locked --quiet --all-targets --features python -- -D warnings

lint-load: install
	$(IN_LOAD) fmt --check
	$(IN_LOAD) clippy --locked --quiet --all-targets -- -D warnings

lint-python: install
	$(BIN)/ruff format --check .
	$(BIN)/ruff check .
	$(BIN)/pytest tests/project/test_terms.py

types: install
	$(BIN)/mypy
	$(BIN)/mypy octodns-trunkline/octodns_trunkline
	$(BIN)/lint-imports --no-cache

coverage: install ## measure which branches of the decision packages the quick tests reach, in one process
	$(BIN)/python -m coverage erase
	$(BIN)/python -m coverage run -m pytest -m "not slow"
	$(BIN)/python -m coverage combine --quiet
	$(BIN)/python -m coverage report

SAMPLES ?= 50
test-carriers: install ## test health by line with real packets, in SAMPLES random combinations of broken paths; SEED=: those of one run again
	PYTHONPATH=examples/carriers $(BIN)/python -m tests.carriers --samples $(SAMPLES) --seed $(SEED)

OUTAGES_OPTIONS = $(if $(WITHIN),--within $(WITHIN)) $(if $(SEEDS),--seeds $(SEEDS)) $(if $(ROWS),--rows $(ROWS)) \
	$(if $(NETWORKS),--networks $(NETWORKS)) $(if $(PROGRAM),--program $(PROGRAM)) $(if $(PARTS),--parts $(PARTS)) \
	$(if $(SAME_TIMING),--same-timing) $(if $(SAVE),--save)
SHORT_OUTAGES := --within 10s --rows 502 site-primary path-primary --networks 3 --excuse-slow-machine --only-service
outages: install ## measure users' seconds without service in each kind of failure, behind real resolvers; WITHIN=10s, SEEDS="1 2 3", ROWS=, PROGRAM=gdnsd; SHORT=1: three rows
	@PYTHONPATH=examples/carriers:bench $(BIN)/python -m tests.outages $(if $(SHORT),$(SHORT_OUTAGES)) $(OUTAGES_OPTIONS)

simulation: install ## play 2,000 random stories of failures on a virtual clock, and judge who gets which server; STORIES=, FIRST=; SEED=: one story, with its logs; HALF_DEAD=1: partial failures instead; ACTIVE_MEMBERS=1: only non-preemptive lists; MISTAKES=1: show that the stories find planted mistakes
ifdef HALF_DEAD
	@$(BIN)/python -m tests.simulation.half_dead $(OPTIONS)
else ifdef ACTIVE_MEMBERS
	@$(BIN)/python -m tests.simulation.active_members $(if $(STORIES),--stories $(STORIES)) $(if $(FIRST),--first $(FIRST)) $(if $(filter-out 0,$(SEED)),--seed $(SEED)) $(OPTIONS)
else ifdef MISTAKES
	@$(BIN)/python -m tests.simulation.mistakes $(if $(STORIES),--stories $(STORIES)) $(if $(FIRST),--first $(FIRST))
else
	@$(BIN)/python -m tests.simulation $(if $(STORIES),--stories $(STORIES)) $(if $(FIRST),--first $(FIRST)) $(if $(filter-out 0,$(SEED)),--seed $(SEED))
	@$(if $(filter-out 0,$(SEED)),,$(BIN)/python -m tests.simulation.active_members $(if $(STORIES),--stories $$(($(STORIES) / 10))) $(if $(FIRST),--first $(FIRST)))
endif

SHORT ?=
faults: install ## test a node with failures of the disk, store, clock, network and others (needs root); SHORT=1: for two minutes
	$(BIN)/python -m tests.faults $(if $(SHORT),--short)

SECONDS_LONG ?= 3600
SEED ?= 0
cluster-faults: install ## test a primary with replicas, and three nodes over etcd with random failures for SECONDS_LONG (needs root); SHORT=1: for two minutes, SEED=: those of one run again
	$(BIN)/python -m tests.faults.primary --seed $(SEED) & primary=$$!; \
	$(BIN)/python -m tests.faults.cluster --seed $(SEED) $(if $(SHORT),,--seconds $(SECONDS_LONG)); \
	equal=$$?; wait $$primary && exit $$equal

secondaries: install ## compare BIND, Knot DNS, NSD and PowerDNS with a node that they copy zones from, through CHANGES random changes; SEED=: those of one run again
	$(BIN)/python -m tests.secondaries --seed $(SEED) --changes $(or $(CHANGES),300)

previews: install ## compare the previews of 2,000 random changes, or of CHANGES=, with what DNS then answers; PAGES=1: judge 1,000 by the pages that users load; SERVERS=1: commands for servers; SEED=: those of one run again
	@PYTHONHASHSEED=0 $(BIN)/python -m tests.previews$(if $(PAGES),.pages)$(if $(SERVERS),.servers) --seed $(SEED) $(if $(CHANGES),--changes $(CHANGES))

FUZZ_SECONDS ?= 60
fuzz: install ## run each fuzz target for FUZZ_SECONDS: arbitrary bytes, and random configurations compared with models (nightly toolchain, cargo-fuzz)
	@cargo fuzz --version >/dev/null 2>&1 || cargo install cargo-fuzz
	cd engine && for target in $$(cargo +nightly fuzz list); do \
		mkdir -p fuzz/corpus/$$target fuzz/seeds/$$target; \
		cargo +nightly fuzz run --sanitizer none $$target fuzz/corpus/$$target fuzz/seeds/$$target -- \
			-dict=fuzz/dns.dict -max_total_time=$(FUZZ_SECONDS) || exit 1; done
	seed=$$RANDOM/$$((20 * $(FUZZ_SECONDS))) && echo "TRUNKLINE_SCOPE=$$seed" && TRUNKLINE_SCOPE=$$seed $(BIN)/pytest tests/engine/test_subnet_scope.py

FUZZ_EXAMPLES ?= 200
fuzz-api: install ## send FUZZ_EXAMPLES random requests to each route of the API
	TRUNKLINE_FUZZ=$(FUZZ_EXAMPLES) $(BIN)/pytest tests/api/test_schema_fuzz.py

##@ Manual

site: $(SITE_TOOLS) ## build the manual as a static site with search, in English and Chinese, in build/site
	@rm -rf build/site
	@PYTHONPATH=scripts $(SITE_VENV)/bin/python -m manual build/site

translations: install ## list the texts and guides whose Chinese version is missing or differs
	$(BIN)/pytest -m translation --tb=short -rN -o verbosity_assertions=2 --ignore tests/console/test_every_page.py

screenshots: install browser ## take screenshots of every page of the console: light and dark, English and Chinese, laptop and phone
	@command -v pngquant >/dev/null || apt-get install -y -qq pngquant >/dev/null
	$(BIN)/python scripts/take_screenshots.py

##@ Benchmarks

NAMES ?= 1000
ROUNDS ?= 5
bench: install $(LOAD) ## compare trunkline with gdnsd and Knot DNS on NAMES names in ROUNDS rounds: correct answers, speed, memory, changes
	$(BIN)/python bench/benchmarks.py compare --names $(NAMES) --rounds $(ROUNDS)

performance: install ## measure all figures of docs/performance.md, and write it (needs root, and an idle machine); ONLY="sizing zone": only these again, ONLY=none: only write it
	PYTHONPATH=bench $(BIN)/python -m performance $(if $(ONLY),--only $(ONLY))

measure: install ## list the other benchmarks, or run one: BENCH=zone OPTIONS="--records 1000"
	@$(BIN)/python bench/benchmarks.py $(BENCH) $(OPTIONS)

##@ Packages and releases

dist: rust ## build the files of a release in dist/: source, wheels, Debian and RPM packages, container image, Helm chart; URL= the repository's web address, ARCHITECTURES=x86_64 only this one
	@$(MAKE) $(PACKAGING) dist

image: rust ## build the container image in dist/ (needs root, and Debian); VARIANT=node: without console and alerts
	@$(MAKE) $(PACKAGING) image

.PHONY: line-table test-kubernetes
line-table: install ## build the built-in line table from the newest data, before a release; OPTIONS=--help: from downloaded files
	@$(BIN)/python scripts/build_line_table.py $(OPTIONS)

.PHONY: qualify
qualify: install ## run the long checks that this commit still lacks, and print their table (needs root, Debian and hours); ONLY="systemd outages-*", AGAIN=1, MINUTES=90
	@PYTHONPATH=examples/carriers:bench $(BIN)/python -m tests.qualification \
		$(foreach pattern,$(ONLY),'$(pattern)') $(if $(AGAIN),--again) $(if $(MINUTES),--minutes $(MINUTES))

release: rust ## commit and tag VERSION with the notes from CHANGELOG.md, and build its files in dist/; uploads nothing
	@MAKE=$(MAKE) ARCHITECTURES="$(or $(ARCHITECTURES),x86_64 aarch64)" $(PYTHON) packaging/release.py $(VERSION)

test-packages: install ## install a wheel and a Debian package on new systems, and run the tutorial there and in the container image (needs root, and Debian)
	@$(MAKE) $(PACKAGING) test

test-image: image ## run the tutorial in the container image
	@packaging/container/test.sh dist/trunkline-*-image$(if $(VARIANT),-$(VARIANT)).tar

.PHONY: test-containers test-aarch64
test-containers: $(if $(IMAGE),,image) ## paste the manual's container commands on two simulated machines, with Docker or else Podman (needs root); IMAGE=: an existing archive, ENGINE=podman
	@python3 -u packaging/container/paste_manual.py $(or $(IMAGE),dist/trunkline-*-image.tar) $(ENGINE)

test-aarch64: rust ## build the wheel for aarch64, and run `trunkline demo` with it under emulation (needs root, and Debian)
	@$(MAKE) $(PACKAGING) test-aarch64

test-git-install: ## install the last commit with pip from its git URL, which builds the engine, and run `trunkline demo` (needs root, and Debian)
	@packaging/test/git.sh

test-upgrade: install ## upgrade the wheel, the Debian and the RPM package of an older commit, or of FROM=, while the node answers (needs root, and Debian)
	@$(MAKE) $(PACKAGING) test-upgrade

test-systemd: install ## follow Going live with the Debian package under systemd in containers, with an upgrade, a reboot and a restore (needs root, and Debian)
	@$(MAKE) $(PACKAGING) test-systemd

KUBERNETES := .cache/kubernetes
test-kubernetes: install ## install the Helm chart, and upgrade that of FROM=, in a real control plane with the restricted pod policy (needs root, and micromamba)
	@packaging/helm/install.sh
	test -x $(KUBERNETES)/bin/kube-apiserver || micromamba create --yes --quiet --prefix $(abspath $(KUBERNETES)) \
		--channel conda-forge kubernetes-server kubernetes-client etcd
	@PATH="$(abspath $(KUBERNETES))/bin:$$PATH" unshare --net --pid --fork --kill-child --mount-proc \
		$(BIN)/python -m tests.under_kubernetes $(or $(FROM),3b085823)

test-rolling-upgrade: install ## upgrade three nodes of an older commit, of FROM= or of the program OLD=, one at a time, under queries and writes, with a primary and over etcd
ifdef OLD
	$(BIN)/python -m tests.rolling_upgrade $(OLD)
else
	@$(MAKE) $(PACKAGING) test-rolling-upgrade
endif

requirements: install ## write the hashed lists of Python packages in packaging/; UPGRADE=1: with the newest versions
	@$(BIN)/uv --version >/dev/null 2>&1 || $(BIN)/pip install --quiet uv
	$(BIN)/python scripts/write_requirements.py $(if $(UPGRADE),--upgrade)

audit: install ## look up known vulnerabilities of all Python and Rust packages; fails if the database cannot be reached; OSV= another one
	@$(BIN)/python scripts/audit.py $(OSV)

rust:
	@$(CHECK_SYSTEM)
	@$(FETCH_RUST)

# The load generator, for benchmarks.
$(LOAD): $(LOAD_SOURCES)
	$(IN_LOAD) build --locked --release
	@touch $@

# The generator of the site has its own environment: it needs no engine, and `make install` does not need it.
$(SITE_TOOLS): packaging/site-tools.txt
	$(PYTHON) -m venv $(SITE_VENV)
	$(SITE_VENV)/bin/python -m pip install --quiet --disable-pip-version-check --requirement $<
	@touch $@

$(NEWEST)/.installed: $(INSTALLED)
	scripts/install_for_python.sh $(NEWEST_PYTHON) $(NEWEST)
	@touch $@

# Installs the versions that users get, so that the tests run with them.
$(INSTALLED): pyproject.toml packaging/requirements.txt $(ENGINE_SOURCES)
	@$(CHECK_SYSTEM)
	@echo "Building trunkline and its engine into $(VENV): the first time this takes a few minutes."
	@test -x $(BIN)/python || $(PYTHON) -m venv $(VENV)
	@$(BIN)/python -m pip install --quiet --upgrade pip
	@$(FETCH_RUST)
	@grep == packaging/requirements.txt | tr -d '\\' >$(VENV)/versions.txt
	@$(BIN)/python scripts/show_progress.py $(BIN)/python -m pip install --verbose --constraint $(VENV)/versions.txt --editable '.[dev]'
	@touch $@
