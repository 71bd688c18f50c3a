# Keeps the A and AAAA records of NAMES at Cloudflare equal to the entry list.
# Put the variables into .env and a token that may edit the zone's DNS into token.txt, then run `skein up`.
# It has run only against a mock of the API. See docs/deploy/dns.md.

name: dns
services:
  update:
    build: .
    init: true
    environment:
      API: https://api.cloudflare.com/client/v4
      TOKEN_FILE: /run/secrets/token
      # Either a name such as example.org, or the ID on the zone's overview page.
      ZONE: ${ZONE:-}
      ZONE_ID: ${ZONE_ID:-}
      NAMES: ${NAMES?full names, separated by spaces}
      # With true, private addresses may replace a name's public ones.
      ALLOW_PRIVATE: ${ALLOW_PRIVATE:-}
      TTL: ${TTL:-60}
      # With true, visitors connect to Cloudflare, which connects to the hosts. By default, a name keeps its setting.
      # So does a name that is two or more levels below ZONE.
      PROXIED: ${PROXIED:-}
    secrets: [token]
    x-skein:
      run_on: entry
      entry_wait: ${WAIT:-90s}

secrets:
  token: { file: ./token.txt }
