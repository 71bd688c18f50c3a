services:
  vpn:
    image: example/vpn
    cap_add: [NET_ADMIN, sys_module]
    cap_drop: [ALL]
    sysctls:
      net.ipv4.ip_forward: 1
      net.ipv6.conf.all.disable_ipv6: "0"
    dns: [10.0.0.2, 10.0.0.3]
    dns_search: example.com
    extra_hosts:
      - "gateway:10.0.0.1"
      - "six:[2001:db8::1]"
    networks:
      tunnel:
        aliases: [vpn.internal, gw]
      default:
  probe:
    image: example/probe
    sysctls: [net.core.somaxconn=1024]
    dns: 9.9.9.9
    extra_hosts: { db: 10.0.0.9 }
    networks: [tunnel, hostnet]
networks:
  tunnel:
    driver: overlay
    attachable: true
    driver_opts: { encrypted: "" }
    labels: { purpose: vpn }
    ipam:
      driver: default
      config: [{ subnet: 10.77.0.0/24 }]
  hostnet:
    external: { name: host }
