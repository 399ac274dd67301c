name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  first-tier:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: linux, os: ubuntu-latest, arguments: format tidy native slow }
          - { name: linux-release, os: ubuntu-latest, arguments: "--tier 1 --skip format,tidy,native,slow" }
          - { name: macos, os: macos-latest, arguments: format tidy lint native slow }
          - { name: windows, os: windows-latest, arguments: format tidy lint native slow }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask test ${{ matrix.arguments }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: test-logs-${{ matrix.name }}
          path: target/test-logs

  second-tier:
    if: github.ref == 'refs/heads/main'
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: linux, os: ubuntu-latest, arguments: --tier 2 }
          - { name: macos, os: macos-latest, arguments: slow-labs }
          - { name: windows, os: windows-latest, arguments: slow-labs }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - run: cargo xtask test ${{ matrix.arguments }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: test-logs-second-tier-${{ matrix.name }}
          path: target/test-logs
