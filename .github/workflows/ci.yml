# What must pass. The live tests (`.ci/run`, an hour) need the test bed, and that needs a Debian and root (testbed/README.md),
# which no runner of GitHub's is: they run where the repository's variable BED_RUNNER names a runner of one's own. The rest,
# and a smoke test on kind's clusters, runs everywhere.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  CARGO_TERM_COLOR: never
  RUSTUP_TOOLCHAIN: 1.95.0 # also that of the container below, and of release.yml

jobs:
  test:
    name: lint, and the tests without a cluster
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    # Debian, and root: what they are tried on. tests/start mounts disks in namespaces of its own.
    container:
      image: rust:1.95.0-bookworm@sha256:6258907abe69656e41cd992e0b705cdcfabcbbe3db374f92ed2d47121282d4a1
      options: --privileged
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Install what they need
        run: |
          # The checkout belongs to the runner's user.
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update --quiet
          apt-get install --quiet --yes --no-install-recommends make openssl python3 shellcheck
          rustup component add rustfmt clippy
          cargo install --locked cargo-deny@0.20.2
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: stable # hack/lint-workflows builds its linter
          cache: false
      - run: make lint
      - run: make --keep-going test-fast

  workflows:
    name: lint the workflows
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: pipx run --spec zizmor==1.32.0 zizmor --offline .github/workflows

  msrv:
    name: the oldest Rust
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: cargo check
        run: |
          RUSTUP_TOOLCHAIN=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
          export RUSTUP_TOOLCHAIN
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
          cargo check --locked

  systems:
    name: unit tests, ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, windows-2025]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - run: cargo test --locked --lib

  kind:
    name: smoke, Kubernetes ${{ matrix.kubernetes }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        include:
          # The oldest that k8s-openapi's feature `earliest` in Cargo.toml means, and the newest that is tried. Both are
          # images of kind 0.32.0.
          - kubernetes: '1.33'
            node: kindest/node:v1.33.12@sha256:3f5c8443c620245e4d355cfe09e96a91ead32ceaa569d3f1ca9edf0cb2fe2ff4
          - kubernetes: '1.36'
            node: kindest/node:v1.36.1@sha256:3489c7674813ba5d8b1a9977baea8a6e553784dab7b84759d1014dbd78f7ebd5
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Build the plugin, as it is released
        run: |
          sudo apt-get update --quiet
          sudo apt-get install --quiet --yes --no-install-recommends musl-tools
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --target x86_64-unknown-linux-musl
          plugin=$(hack/krew --build-only --target x86_64-unknown-linux-musl)
          echo "KUBECTL_ZK=$PWD/$plugin" >>"$GITHUB_ENV"
      - name: Start a cluster of three workers
        env:
          NODE: ${{ matrix.node }}
        run: |
          go install sigs.k8s.io/kind@v0.32.0
          printf '%s\n' 'kind: Cluster' 'apiVersion: kind.x-k8s.io/v1alpha4' \
            'nodes: [{role: control-plane}, {role: worker}, {role: worker}, {role: worker}]' |
            "$(go env GOPATH)/bin/kind" create cluster --image "$NODE" --wait 5m --config -
      - run: hack/smoke
      - run: hack/smoke
        env:
          SMOKE_FLAGS: --ephemeral

  bed:
    name: all tests, on the test bed
    # Never a stranger's code as root on a machine of one's own.
    if: vars.BED_RUNNER != '' && github.event_name != 'pull_request'
    runs-on: ${{ vars.BED_RUNNER }}
    timeout-minutes: 180
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: testbed/k8s/go.mod
          cache: false
      - run: .ci/run
