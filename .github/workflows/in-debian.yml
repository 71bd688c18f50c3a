# Runs a command as root on Debian, where the tests can start Docker Engines.
name: In Debian

on:
  workflow_call:
    inputs:
      command: { type: string, required: true }
      minutes: { type: number, required: true }

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    container:
      image: node:26-bookworm
      # Rigs create namespaces, cgroups and loop devices. Their engines cannot store layers on an overlay.
      options: --privileged --init --cgroupns host
      volumes: ["/dev:/dev", "/lib/modules:/lib/modules:ro", "/var/tmp:/var/tmp"]
    steps:
      - uses: actions/checkout@v5
        # The upgrade tests build earlier releases.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: mamba-org/setup-micromamba@v3
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - run: chown -R root .
      - run: bash -ec "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
          # The proxy's tests use the image that users get.
          PULL_CADDY: "1"
