name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  release-set:
    uses: ./.github/workflows/in-debian.yml
    with:
      command: npm ci && npm run test:release -- --no-skips
      minutes: 150

  publish:
    needs: [ci, release-set]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - run: npm ci && npm run build
      - run: node build/tools/release-notes.js "$GITHUB_REF_NAME" > build/notes.md
      - run: npm run release -- npm x64 arm64 image
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file build/notes.md dist/skein* dist/SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
