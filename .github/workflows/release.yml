# Publishes a release for a tag vX.Y.Z: archives for six platforms, krew's manifest, a container image, a software bill of
# materials (SBOM) and a provenance attestation. krew/README.md lists the maintainer's steps.
#
# The jobs that compile code have no write permission, and the release files are built without a cache.
name: Release

on:
  push:
    tags: ['v*']

permissions: {}

concurrency:
  group: release-${{ github.ref }}
  cancel-in-progress: false

env:
  CARGO_TERM_COLOR: never
  RUSTUP_TOOLCHAIN: 1.95.0

jobs:
  # This job runs first, so that a wrong tag or missing release notes fail within seconds.
  notes:
    name: tag and release notes
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: hack/release-image "$GITHUB_REF_NAME"
      - run: hack/release-notes "$GITHUB_REF_NAME" >notes.md
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: notes
          path: notes.md
          if-no-files-found: error
          retention-days: 7

  ci:
    needs: notes
    uses: ./.github/workflows/ci.yml # zizmor: ignore[self-repository]
    with:
      full: true
    permissions:
      contents: read

  build:
    name: build ${{ matrix.platform }}
    needs: ci
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    permissions:
      contents: read
    strategy:
      matrix:
        # The Linux binaries are linked statically with musl, so they run on any distribution and in an empty image.
        # musl resolves names only through /etc/hosts and DNS. hack/krew also links the C runtime of Windows statically.
        include:
          - {platform: linux_amd64, target: x86_64-unknown-linux-musl, runner: ubuntu-24.04}
          - {platform: linux_arm64, target: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm}
          - {platform: darwin_amd64, target: x86_64-apple-darwin, runner: macos-15}
          - {platform: darwin_arm64, target: aarch64-apple-darwin, runner: macos-15}
          - {platform: windows_amd64, target: x86_64-pc-windows-msvc, runner: windows-2025}
          - {platform: windows_arm64, target: aarch64-pc-windows-msvc, runner: windows-2025}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - run: hack/release-build "$TARGET" out
        env:
          TARGET: ${{ matrix.target }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: binary-${{ matrix.platform }}
          path: out/
          if-no-files-found: error
          retention-days: 7

  package:
    name: archives, manifest and SBOM
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: binary-*
          path: target/binaries
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - run: hack/release-sbom dist
      - run: hack/release-package target/binaries dist
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: dist/
          if-no-files-found: error
          retention-days: 7

  # The binaries use this image for scheduled backups, so it must exist before they are published.
  image:
    name: push the container image and the chart
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write # Pushes the image and the chart.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: dist
      - run: hack/release-push dist
        env:
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_PASSWORD: ${{ github.token }}
      - run: hack/release-chart
        env:
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_PASSWORD: ${{ github.token }}

  # This job can write to the repository, so it runs none of the repository's scripts.
  publish:
    name: publish
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write # Creates the release.
      id-token: write # Signs the attestation.
      attestations: write # Stores the attestation.
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: dist
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: notes
          path: notes
      - run: cd dist && sha256sum --check --strict SHA256SUMS
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: dist/*
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "$GITHUB_REF_NAME"
          --notes-file notes/notes.md --prerelease="$PRERELEASE" dist/*

  krew:
    name: update krew-index
    needs: publish
    # Submit the first version manually, and then set the repository variable KREW_INDEX (krew/README.md).
    if: vars.KREW_INDEX == 'true' && !contains(github.ref_name, '-')
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: hack/krew --template >.krew.yaml
      - uses: rajatjindal/krew-release-bot@c970b8a8f6dbc2f2285a26e3ae160903b87002c3 # v0.0.51
        with:
          krew_template_file: .krew.yaml
