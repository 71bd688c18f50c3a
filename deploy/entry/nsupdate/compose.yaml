# Keeps the A and AAAA records of NAMES equal to the entry list, on a server that accepts RFC 2136.
# Put the variables into .env and the TSIG key into key.conf, then run `skein up`.
# See docs/deploy/dns.md.

name: dns
services:
  update:
    build: .
    init: true
    environment:
      SERVER: ${SERVER:?the zone's primary name server}
      ZONE: ${ZONE:?such as example.org}
      NAMES: ${NAMES?full names, separated by spaces}
      # With true, private addresses may replace a name's public ones.
      ALLOW_PRIVATE: ${ALLOW_PRIVATE:-}
      TTL: ${TTL:-30}
    secrets: [key]
    x-skein:
      run_on: entry
      # The TTL, plus the time in which secondary servers follow.
      entry_wait: ${WAIT:-60s}

secrets:
  key: { file: ./key.conf }
