# Checks every push to main, every pull request and every release.
#
# The live tests need the test bed, which requires Debian and root (testbed/README.md). They run only if the repository
# variable BED_RUNNER names a self-hosted runner, which must have rustup and micromamba. The other jobs use GitHub's runners.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      full:
        description: Also run the full test tier on the test bed
        type: boolean
        default: false

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  CARGO_TERM_COLOR: never
  RUSTUP_TOOLCHAIN: 1.95.0 # The container below and the other workflows use the same version.

jobs:
  test:
    name: lint, and the tests without a cluster
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    # The tests require Debian and root. Those in tests/start mount file systems, which needs --privileged, and leave
    # orphaned processes, which --init reaps.
    container:
      image: rust:1.95.0-bookworm@sha256:6258907abe69656e41cd992e0b705cdcfabcbbe3db374f92ed2d47121282d4a1
      options: --privileged --init
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # The checkout belongs to the runner's user, and Git runs as root.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # hack/lint-workflows builds actionlint with Go.
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: testbed/k8s/go.mod
          cache: false
      - run: .ci/run lint test-fast
        env:
          CASES: all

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
    name: minimum supported Rust version
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: hack/msrv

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
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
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
          # These are the oldest supported version (the feature `earliest` of k8s-openapi) and the newest
          # that this kind release has. `make test-full` runs the newest Kubernetes.
          # Both images belong to the kind release in hack/kind.
          - kubernetes: '1.33'
            node: kindest/node:v1.33.12@sha256:3f5c8443c620245e4d355cfe09e96a91ead32ceaa569d3f1ca9edf0cb2fe2ff4
          - kubernetes: '1.36'
            node: kindest/node:v1.36.1@sha256:3489c7674813ba5d8b1a9977baea8a6e553784dab7b84759d1014dbd78f7ebd5
    env:
      KUBECTL_ZK: dist/kubectl-zk
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: testbed/k8s/go.mod
          cache: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - run: hack/release-build x86_64-unknown-linux-musl dist
      - run: hack/kind "$NODE" "$KUBECTL_ZK"
        env:
          NODE: ${{ matrix.node }}
      - run: hack/smoke
        env:
          SMOKE_SCHEDULE: 'true'
      - run: hack/smoke
        env:
          SMOKE_FLAGS: --ephemeral

  bed:
    name: tests on the test bed
    # Code from a pull request must not run as root on a self-hosted runner.
    if: vars.BED_RUNNER != '' && github.event_name != 'pull_request'
    runs-on: ${{ vars.BED_RUNNER }}
    timeout-minutes: ${{ inputs.full && 360 || 120 }}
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
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - run: .ci/run
        if: ${{ !inputs.full }}
      - run: .ci/run lint test-full
        if: inputs.full
