name: Exhaustive tests

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  # These take hours at this tier, so they have a runner and a time limit of their own.
  slow:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask test --exhaustive slow slow-labs
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: test-logs-slow
          path: target/test-logs

  other:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - uses: taiki-e/install-action@v2
        with:
          tool: trunk@0.21.14,cargo-deny@0.19.0,mdbook@0.5.2
      - uses: quarto-dev/quarto-actions/setup@v2
        with:
          version: 1.9.38
      # The runner image has Python, Firefox and geckodriver.
      - name: Install WebKit
        run: sudo apt-get install -y --no-install-recommends webkit2gtk-driver xvfb xauth dbus-x11
      - name: Install actionlint
        run: GOBIN="$HOME/.cargo/bin" go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.7
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - name: Install the oldest Go release with a WASI port
        run: GOBIN="$HOME/.cargo/bin" go install golang.org/dl/go1.21.13@latest && go1.21.13 download
      - run: cargo xtask test --exhaustive --skip slow,slow-labs
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: test-logs-exhaustive
          path: target/test-logs
