# Development tasks. `make` lists them.
.DEFAULT_GOAL := help
SHELL := bash
.SHELLFLAGS := -euo pipefail -c

# These suites need neither the test bed's cluster (`live`) nor its kubectl (`parity`).
# `cli` and `start` have their own commands.
suites := $(patsubst tests/%.rs,%,$(wildcard tests/*.rs)) $(patsubst tests/%/main.rs,%,$(wildcard tests/*/main.rs))
suites := $(filter-out cli live parity start,$(suites))

# These in-memory tests run promtool, Java, openssl, age, archivers or util-linux.
need_programs := backup::corruption backup::encryption backup::fuzzed backup::overwriting backup::reader \
	backup::schedule_access complete::credential_plugins monitoring::alerts monitoring::output security::real_clients \
	keys_and_names_of_openssl_are_accepted_or_refused_with_the_reason the_encrypted_backup_keeps_its_data_and_acls

# These modules of tests/cli take most of its time. The gate leaves them to test-fast and test-full, so that .ci/run stays
# within 90 minutes on a slow machine.
slow_modules := search create::slow_startup monitoring::alerts status::inheritance znode::model \
	$(addprefix apply::,admission any_two_files bad_commits consent going_back health holds ordering year) \
	$(addprefix rbac::,printed_roles table) \
	$(addprefix restore::,credentials revoked_access) \
	$(addprefix rolling::,interrupted move_disks next_pod repairs steadiness undo unresponsive) \
	$(addprefix security::,incidents lost_secrets migration real_clients)

# Only the soak's searches run for long enough to repay the time that optimising this package takes.
optimised := --config profile.dev.package.kubectl-zk.opt-level=2

# The gate uses fixed seeds. The slower tiers take a new one, unless SEED repeats an earlier run.
seed := $(or $(SEED),$(shell echo $$((RANDOM * 32768 + RANDOM))))
seeded := $(addsuffix =$(seed),SEED PLAN_SEED ZNODE_SEED DAMAGE_SEED LIVE_SEED PROPTEST_RNG_SEED)

.PHONY: help demo demo-down build krew lint docs screens bench chaos soak soak-search soak-live soak-platforms soak-release
.PHONY: test test-full test-fast test-memory test-suites test-build test-bed test-code test-scripts test-parity

help: ## list these targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-11s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## start a local cluster with an ensemble of three servers; CLUSTER=current uses kubectl's cluster, after asking
	hack/demo

demo-down: ## delete the demo's cluster, or with CLUSTER=current its namespace
	hack/demo down

build: ## build the release binary, target/release/kubectl-zk
	cargo build --release --locked

krew: ## build this machine's release archive in dist/, and its krew manifest
	hack/krew

lint: ## check formatting, clippy, documentation, shell scripts, workflows, licences and duplicate crates
	cargo fmt --all --check
	hack/unformatted
	rustfmt --check --edition 2024 tests/fuzz/reader.rs hack/freeze/command_lines.rs
	cargo clippy --locked --workspace --all-targets --keep-going -- -D warnings
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --no-deps
	hack/shell-files | xargs shellcheck
	hack/lint-workflows
	cargo deny --locked check -D warnings bans licenses sources

test-memory: ## run the in-memory tests that need only Rust, without root or Debian
	cargo test --locked --lib
	cargo test --locked --test cli -- $(need_programs:%=--skip %)

test-fast: test-code test-scripts ## run the tests that need no test bed

test: export SKIPPED_MODULES := $(slow_modules)
test: test-suites ## run the gate: the quicker tests that need no cluster, and one test per capability on the test bed
	AREA= LIVE_SEED=$(or $(LIVE_SEED),1) hack/live gate

# Some tests of the slower tiers need the admission policies and authorization rules of the newest Kubernetes.
test-full soak: export ZK_TESTBED_KUBERNETES ?= newest
test-full: ## run the gate and the full tier with a new seed, on the newest Kubernetes; AREA=tls runs only that area's live tests [SEED=N]
	@echo "to repeat this run: make $@ SEED=$(seed)$(if $(AREA), AREA=$(AREA))"
	$(if $(AREA),,$(seeded) CASES=all EDITS=all APPLY_DAYS=400 $(MAKE) --no-print-directory test-suites)
	$(seeded) hack/live gate full

soak: ## run the searches, matrices and long live tests, which take hours [AREA=tls] [SEED=N] [MINUTES=30]
	@echo "to repeat this run: make $@ SEED=$(seed)$(if $(AREA), AREA=$(AREA))"
	$(seeded) $(MAKE) --no-print-directory --jobs 1 --keep-going soak-live $(if $(AREA),,soak-search soak-platforms soak-release)

chaos: ## change an ensemble at random under writers and injected faults [MINUTES=5] [SEED=N] [VERBS=scale,restart] [LINKS=bad]
	testbed/testbed up
	cargo test --locked --test live chaos::rounds -- --nocapture

docs: ## generate the JSON schemas, man pages and completion scripts
	UPDATE=1 cargo test --quiet --locked --test cli page

screens: ## take the README's screenshots on the test bed
	hack/screens

bench: build ## compare the plugin with its baselines on the test bed [PARTS="status create"] [ROUNDS=3]
	hack/bench/run $(PARTS)

# The I/O-bound and CPU-bound suites run in parallel.
test-suites:
	hack/requirements test
	hack/packages
	$(MAKE) --no-print-directory --jobs 2 test-build test-bed
	$(MAKE) --no-print-directory --jobs 3 --output-sync --keep-going test-fast test-parity

test-build:
	cargo test --locked --no-run

# The test bed's downloads and builds use the time in which the Rust compiler leaves a core idle.
test-bed:
	nice -n 19 bash -ec 'for part in build s3 helm prometheus "firewall build"; do testbed/testbed $$part; done'
	testbed/testbed up

test-code:
	cargo test --locked --no-fail-fast --lib --bins --examples $(suites:%=--test %)
	cargo test --locked --test cli -- $(SKIPPED_MODULES:%=--skip %::)

test-scripts:
	testbed/unittest
	cargo test --locked --test start

test-parity:
	cargo test --locked --test parity

soak-live:
	MINUTES=$(or $(MINUTES),30) hack/live soak

soak-search:
	SEARCH=all cargo test --locked $(optimised) --test cli search::all -- --nocapture
	CASES=all INCIDENT_PAIRS=5000 cargo test --locked $(optimised) --test cli search::incidents -- --nocapture
	DAMAGE_CASES=3000 cargo test --locked $(optimised) --test cli no_single_damage -- --nocapture
	APPLY_PAIRS=300 cargo test --locked $(optimised) --test cli any_two_files

soak-platforms:
	hack/ipv6
	hack/versions
	hack/platforms

soak-release: krew build
	hack/bench/run million znodes-400k znodes-4m sessions init-limit
