# Deploys the site of every published release. The release workflow starts this once a tag has passed its tests. Nothing
# is built from a branch, so running it by hand only deploys the releases again. docs/releasing.md lists the settings.
name: Pages

on:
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
      - name: Mark the site with this run
        run: echo "$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT" > target/pages/deployment.txt
      - uses: actions/upload-pages-artifact@v3
        with:
          path: target/pages
      - id: deployment
        uses: actions/deploy-pages@v4
      # A deployment may report success and leave the old site. Pages caches a file for up to ten minutes.
      - name: Check that the live site is this one
        shell: bash
        env:
          SITE_URL: ${{ steps.deployment.outputs.page_url }}
        run: |
          for _ in {1..45}; do
            if curl --fail --silent --location --max-time 10 "${SITE_URL%/}/deployment.txt" | cmp --silent - target/pages/deployment.txt; then
              exit 0
            fi
            sleep 15
          done
          echo "::error::$SITE_URL still serves an earlier deployment. Push a commit to the default branch, and run this workflow again."
          exit 1
