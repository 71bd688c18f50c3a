# Keeps one spare IPv4 address of a LAN on a host that serves the site. It needs no quorum.
# Put the variables into .env, then run `skein up`. See docs/deploy/dns.md.

name: keepalived
services:
  vrrp:
    build: .
    init: true
    restart: always
    network_mode: host
    cap_add: [NET_ADMIN, NET_RAW]
    environment:
      ADDRESS: ${ADDRESS:?an unused address of the hosts' subnet, outside the range of DHCP}
      # A host gives up the address while this port does not answer HTTP there.
      PORT: ${PORT:-80}
      # Each group of keepalived in a LAN needs its own, from 1 to 255.
      ROUTER_ID: ${ROUTER_ID:-77}
    deploy:
      mode: global
      restart_policy: { condition: any, delay: 1s }
