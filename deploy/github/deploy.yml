# Deploys each push to main, and keeps a preview of each open pull request.
# Copy it to .github/workflows/, and edit `env`. docs/operate/access.md has the setup.
name: Deploy

on:
  push:
    branches: [main]
  pull_request:
    types: [opened, reopened, synchronize, closed]

env:
  PROJECT: shop
  # The `file` of the project's secret, which is not in git.
  PASSWORD_FILE: ../password.txt
  PREVIEW_DOMAIN: pr.example.org
  SKEIN_HOST: tcp://host1.example.org:2376,tcp://host2.example.org:2376,tcp://host3.example.org:2376

permissions:
  contents: read

# One run at a time, so that a preview is removed after its last deployment.
concurrency:
  group: deploy-${{ github.event.number || 'production' }}

defaults:
  run:
    shell: bash

jobs:
  production:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: production
    env:
      SKEIN_TOKEN: ${{ secrets.SKEIN_TOKEN }}
    steps:
      - &install
        name: Get skein from a manager
        run: |
          # The token contains the digest of the cluster's CA, and is sent to no other server.
          if ! [[ $SKEIN_TOKEN =~ ^skein_.+_([0-9a-f]{32})_[0-9a-f]{64}$ ]]; then
            echo "::error::This job's secret is missing, or is not the output of 'skein token create'"
            exit 1
          fi
          digest=${BASH_REMATCH[1]}
          folder=$(mktemp -d "$RUNNER_TEMP/skein.XXXXXX")
          for host in ${SKEIN_HOST//,/ }; do
            address=${host#tcp://}
            [[ $address =~ :[0-9]+$ ]] || address+=:2376
            chain=$(timeout 10 openssl s_client -connect "$address" -showcerts </dev/null 2>&1) || true
            if ! openssl x509 -out "$folder/ca.pem" <<<"${chain#*END CERTIFICATE-----}" 2>/dev/null; then
              echo "$address does not answer with a certificate"
            elif [[ $(openssl x509 -in "$folder/ca.pem" -outform DER | sha256sum) != "$digest"* ]]; then
              echo "$address is not in the token's cluster"
            # Every manager's certificate has the name localhost.
            elif curl --fail --silent --show-error --max-time 120 --noproxy '*' \
              --cacert "$folder/ca.pem" --capath "$folder" --connect-to "::$address" \
              --header @- --output "$folder/skein" https://localhost/skein/cli \
              <<<"Authorization: Bearer $SKEIN_TOKEN"; then
              chmod +x "$folder/skein"
              echo "$folder" >>"$GITHUB_PATH"
              exit 0
            fi
          done
          echo "::error::No manager sent skein. Check the token, SKEIN_HOST, the firewalls and 'skein swarm update --token-port'"
          exit 1
      - &checkout
        if: github.event.action != 'closed'
        uses: actions/checkout@v5
        # With the history, up warns if this commit is older than the deployed one.
        with: { persist-credentials: false, fetch-depth: 0 }
      - &builder
        if: github.event.action != 'closed'
        uses: docker/setup-docker-action@v4
        # Only this image store can export a build cache.
        with: { daemon-config: '{ "features": { "containerd-snapshotter": true } }' }
      # Skein builds for the hosts' platform, which may differ from the runner's.
      - &emulator
        if: github.event.action != 'closed'
        uses: docker/setup-qemu-action@v3
      # Without the last run's cache, unchanged code would get a new image, and restart.
      - &cache
        if: github.event.action != 'closed'
        uses: actions/cache@v4
        with:
          path: ${{ runner.temp }}/cache
          key: build-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: build-
      - &use-cache
        if: github.event.action != 'closed'
        name: Use the build cache
        run: |
          # Only the layers of this run are saved, so that the cache does not grow.
          [[ ! -d $RUNNER_TEMP/cache ]] || mv "$RUNNER_TEMP/cache" "$RUNNER_TEMP/restored"
          mkdir "$RUNNER_TEMP/cache"
          echo "SKEIN_CACHE_FROM=$RUNNER_TEMP/restored" >>"$GITHUB_ENV"
          echo "SKEIN_CACHE_TO=$RUNNER_TEMP/cache" >>"$GITHUB_ENV"
          # The cache keeps one date for equal layers, which would change the image.
          echo "SOURCE_DATE_EPOCH=0" >>"$GITHUB_ENV"
      - name: Write the secret's file
        env:
          PASSWORD: ${{ secrets.PASSWORD }}
        run: &write-secret |
          # The file ends with one line break, like that of `openssl rand`. Without a value, there is no file.
          [[ -z $PASSWORD ]] || printf '%s\n' "${PASSWORD%$'\n'}" >"$PASSWORD_FILE"
      - name: Deploy
        run: skein up -p "$PROJECT" --remove-orphans --wait

  preview:
    # GitHub gives no secrets to pull requests from forks or from Dependabot.
    if: >-
      github.event_name == 'pull_request' &&
      github.event.pull_request.head.repo.full_name == github.repository &&
      github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      SKEIN_TOKEN: ${{ secrets.SKEIN_PREVIEW_TOKEN }}
      NUMBER: ${{ github.event.number }}
    steps:
      - *install
      - *checkout
      - *builder
      - *emulator
      - *cache
      - *use-cache
      - if: github.event.action != 'closed'
        name: Write the secret's file
        env:
          PASSWORD: ${{ secrets.PREVIEW_PASSWORD }}
        run: *write-secret
      - if: github.event.action != 'closed'
        name: Deploy the preview
        run: |
          export SITE="$NUMBER.$PREVIEW_DOMAIN"
          skein up -p "$PROJECT-pr-$NUMBER" --remove-orphans --wait
          echo "Preview: https://$SITE" >>"$GITHUB_STEP_SUMMARY"
      - if: github.event.action == 'closed'
        name: Remove the preview and its data
        run: skein down -p "$PROJECT-pr-$NUMBER" --volumes
