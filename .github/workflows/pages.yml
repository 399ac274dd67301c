# Deploys the site of every published release. The release workflow calls this once a tag has passed its tests. Nothing
# is built from a branch, so running it by hand only deploys the releases again. docs/releasing.md lists the settings.
name: Pages

on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deploy:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # The releases are listed and deployed in one job, so that an earlier list never replaces a later one.
    concurrency: pages
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
      - name: Download the site of every release
        # Naming the shell turns on `pipefail`.
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
          TAGS: .[] | select(.draft | not) | select(any(.assets[]; .name | startswith("faultscope-pages-"))) | .tag_name
        run: |
          mkdir archives
          gh api --paginate "repos/$GITHUB_REPOSITORY/releases" --jq "$TAGS" |
            xargs -I TAG gh release download TAG --pattern 'faultscope-pages-*' --dir archives
      - run: cargo xtask release assemble-site archives
      - uses: actions/upload-pages-artifact@v3
        with:
          path: target/pages
      - id: deployment
        uses: actions/deploy-pages@v4
