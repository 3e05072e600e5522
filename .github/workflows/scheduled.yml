# Runs the full test tier daily and the soak tests weekly, on the self-hosted runner that ci.yml describes.
# Each run prints its seed. To repeat a failure, start the workflow manually with that seed.
name: Scheduled tests

on:
  schedule:
    - cron: '17 1 * * *'
    - cron: '17 6 * * 6'
  workflow_dispatch:
    inputs:
      tier:
        description: The tests to run
        type: choice
        options: [test-full, soak]
        default: test-full
      area:
        description: One area of the live tests, such as tls (all areas if empty)
        type: string
      seed:
        description: The seed of the randomized tests (a new one if empty)
        type: string

permissions: {}

concurrency:
  group: scheduled-${{ github.event.schedule || github.run_id }}
  cancel-in-progress: false

env:
  CARGO_TERM_COLOR: never
  RUSTUP_TOOLCHAIN: 1.95.0
  AREA: ${{ inputs.area }}
  SEED: ${{ inputs.seed }}

jobs:
  runner:
    name: report the missing runner
    if: vars.BED_RUNNER == ''
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - run: echo "::error::No live test ran, because the repository variable BED_RUNNER is not set. See CONTRIBUTING.md." && false

  full:
    name: full test tier
    if: vars.BED_RUNNER != '' && (github.event.schedule == '17 1 * * *' || inputs.tier == 'test-full')
    runs-on: ${{ vars.BED_RUNNER }}
    timeout-minutes: 240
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
      - run: .ci/run test-full

  soak:
    name: soak tests
    if: vars.BED_RUNNER != '' && (github.event.schedule == '17 6 * * 6' || inputs.tier == 'soak')
    runs-on: ${{ vars.BED_RUNNER }}
    timeout-minutes: 720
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
      - run: .ci/run soak
