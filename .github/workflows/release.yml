# Drafts a release with the CLI binaries and the packages when a version tag is pushed.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/exhaustive.yml

  build:
    strategy:
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo build --locked --release --package faultscope-cli
      - name: Package
        shell: bash
        env:
          EXE: ${{ runner.os == 'Windows' && '.exe' || '' }}
        run: |
          target=$(rustc --print host-tuple)
          name="faultscope-$GITHUB_REF_NAME-$target"
          mkdir "$name"
          cp "target/release/faultscope$EXE" README.md CHANGELOG.md LICENSE-APACHE LICENSE-MIT "$name"
          cargo xtask licenses "$target" > "$name/third-party-licenses.txt"
          tar -czf "$name.tar.gz" "$name"
      - uses: actions/upload-artifact@v4
        with:
          name: release-cli-${{ matrix.os }}
          path: faultscope-*.tar.gz

  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask package
      - uses: actions/upload-artifact@v4
        with:
          name: release-packages
          path: target/packages

  draft:
    needs: [test, build, packages]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: release-*
          merge-multiple: true
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum faultscope-* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --generate-notes faultscope-* SHA256SUMS
