# The index of habits. `make` alone prints it.
.DEFAULT_GOAL := help
SHELL := bash
.SHELLFLAGS := -euo pipefail -c

# Every test target is fast but `live`, which needs the test bed, and `parity`, which needs its kubectl.
# `start` is fast, too, but mostly waits, and so has a target of its own.
fast := $(patsubst tests/%.rs,%,$(wildcard tests/*.rs)) $(patsubst tests/%/main.rs,%,$(wildcard tests/*/main.rs))
fast := $(filter-out live parity start,$(fast))

.PHONY: help demo demo-down build krew test test-build test-fast test-code test-scripts test-parity lint docs screens bench chaos soak

help: ## print this
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

demo: ## a real cluster on this machine, and an ensemble of three servers in it; CLUSTER=current: on kubectl's, after asking
	hack/demo

demo-down: ## take the demo down, cluster and all; CLUSTER=current: its namespace
	hack/demo down

build: ## the plugin, as it is released: target/release/kubectl-zk
	cargo build --release --locked

krew: ## the release's archive for this machine, and krew's manifest of it: dist/, krew/zk.yaml
	hack/krew

# All at once, so that no core waits.
test-build:
	hack/packages
	cargo test --locked --no-run --all-targets

# What waits most, for kubectl's deadlines and for scripts, runs beside what computes most.
test: test-build ## all tests, those on the test bed too: its real cluster, its kubectl
	testbed/testbed up
	$(MAKE) --no-print-directory --jobs 3 --output-sync --keep-going test-fast test-parity
	hack/live

test-parity:
	cargo test --locked --test parity

test-fast: test-code test-scripts ## the tests that need no cluster

test-scripts:
	testbed/unittest
	cargo test --locked --test start

test-code:
	cargo test --locked --no-fail-fast --lib --bins --examples $(fast:%=--test %)

lint: ## formatting, clippy, documentation, shell scripts, licences, duplicate crates
	cargo fmt --check
	rustfmt --check --edition 2024 tests/fuzz/reader.rs
	cargo clippy --locked --all-targets -- -D warnings
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --no-deps
	hack/shell-files | xargs shellcheck
	hack/lint-workflows
	cargo deny --locked check -D warnings bans licenses sources

chaos: ## scaling, restarts, updates under writers while everything breaks, at random: make chaos MINUTES=20 [SEED=…] [VERBS=scale,restart]
	testbed/testbed up
	MINUTES=$(MINUTES) SEED=$(SEED) cargo test --locked --test live chaos::rounds -- --nocapture

soak: ## what is long by nature: two verbs at once in every interleaving, other versions and platforms, Solr and Patroni, chaos with a second hand, the release, a million nodes: make soak [MINUTES=30]
	SEARCH=all cargo test --locked --test cli search::all -- --nocapture
	DAMAGE_SEED=$$RANDOM DAMAGE_CASES=3000 cargo test --locked --test cli no_single_damage -- --nocapture
	hack/live long
	hack/versions
	hack/platforms
	$(MAKE) chaos MINUTES=$(or $(MINUTES),30)
	hack/krew
	$(MAKE) build
	hack/bench million

docs: ## what is written from the code: rights, JSON schemas, pages of the verbs, manual pages, the shells' scripts
	UPDATE=1 cargo test --quiet --locked --test cli page

screens: ## the README's pictures, from real runs on the test bed
	hack/screens

bench: build ## ratios measured side by side on the test bed
	hack/bench
