# Tests a version tag, publishes a release with the CLI binaries and the packages, and deploys the site.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      pages: read
    outputs:
      base-url: ${{ steps.pages.outputs.base_url }}
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - name: Check Cargo.lock
        run: cargo fetch --locked
      - run: cargo xtask release check "$GITHUB_REF_NAME"
      - id: pages
        uses: actions/configure-pages@v5

  test:
    needs: check
    uses: ./.github/workflows/exhaustive.yml

  build:
    needs: check
    strategy:
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - if: runner.os != 'Linux'
        run: cargo build --locked --profile dist --package faultscope-cli --features wasmtime
      # The runner's own linker would require its glibc, which is newer than that of most servers and autograders.
      - name: Build for glibc 2.17
        if: runner.os == 'Linux'
        run: |
          python3 -m venv "$RUNNER_TEMP/zig"
          "$RUNNER_TEMP/zig/bin/pip" install cargo-zigbuild==0.25.1 ziglang==0.17.1
          target=$(rustc --print host-tuple)
          PATH="$RUNNER_TEMP/zig/bin:$PATH" cargo zigbuild --locked --profile dist --package faultscope-cli --features wasmtime --target "$target.2.17"
          mkdir -p target/dist
          cp "target/$target/dist/faultscope" target/dist
      - name: Run it with glibc 2.17
        if: runner.os == 'Linux'
        run: |
          for lab in raft playground; do
            docker run --rm --volume "$PWD/target/dist:/release:ro" centos:7 /release/faultscope run "$lab" --until 1s --format link
          done
      - name: Package
        shell: bash
        env:
          EXE: ${{ runner.os == 'Windows' && '.exe' || '' }}
        run: |
          target=$(rustc --print host-tuple)
          name="faultscope-$GITHUB_REF_NAME-$target"
          mkdir "$name"
          cp "target/dist/faultscope$EXE" README.md CHANGELOG.md LICENSE-APACHE LICENSE-MIT "$name"
          cargo xtask licenses "$target" > "$name/third-party-licenses.txt"
          tar -czf "$name.tar.gz" "$name"
      - uses: actions/upload-artifact@v4
        with:
          name: release-cli-${{ matrix.os }}
          path: faultscope-*.tar.gz

  packages:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask package
      # Only the published site names its address; others host the packages.
      - name: Pack the site for GitHub Pages
        env:
          BASE_URL: ${{ needs.check.outputs.base-url }}
        run: |
          cargo xtask dist --base-url "$BASE_URL/"
          cargo xtask release pack-site "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: release-packages
          path: target/packages

  publish:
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
          IS_PRE_RELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          sha256sum faultscope* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --prerelease="$IS_PRE_RELEASE" --generate-notes faultscope* SHA256SUMS

  # Pages ignores a tag's deployment of a commit that it has deployed before, and reports success
  # (https://github.com/actions/deploy-pages/issues/383). The site is therefore deployed from the default branch.
  pages:
    needs: publish
    runs-on: ubuntu-latest
    permissions:
      actions: write
    steps:
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          BRANCH: ${{ github.event.repository.default_branch }}
        run: gh workflow run pages.yml --ref "$BRANCH"
