# Assigns a floating IP of Hetzner Cloud to the server with the first entry address.
# Add the floating IP to every host's network settings. Put its ID into .env and a token that may write
# into token.txt, then run `skein up`.
# It has run only against a mock of the API. See docs/deploy/dns.md.

name: floating-ip
services:
  assign:
    build: .
    init: true
    environment:
      API: https://api.hetzner.cloud/v1
      TOKEN_FILE: /run/secrets/token
      FLOATING_IP_ID: ${FLOATING_IP_ID:?the number that hcloud floating-ip list shows}
    secrets: [token]
    x-skein:
      run_on: entry
      entry_wait: 10s

secrets:
  token: { file: ./token.txt }
