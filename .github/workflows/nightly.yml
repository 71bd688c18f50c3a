name: Nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    uses: ./.github/workflows/in-debian.yml
    with:
      command: npm ci && npm run test:long -- --no-skips --shard ${{ matrix.shard }}/6
      minutes: 300

  advisories:
    uses: ./.github/workflows/in-debian.yml
    with: { command: npm audit --omit dev, minutes: 10 }
