name: Set up
description: Installs the minimum supported versions of Rust and Node.js and the fonts that the tests measure, and restores build caches.

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
        rustup toolchain install "$version" --profile minimal --component clippy,rustfmt --no-self-update
        rustup default "$version"
    - uses: actions/setup-node@v4
      with:
        node-version-file: packages/npm/package.json
    - if: runner.os == 'Linux'
      shell: bash
      run: sudo apt-get update && sudo apt-get install -y --no-install-recommends fonts-liberation fonts-noto-cjk
    - uses: Swatinem/rust-cache@v2
      with:
        cache-directories: ~/.cache/faultscope/tools
