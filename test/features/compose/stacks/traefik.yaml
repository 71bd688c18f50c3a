# An ingress proxy on every manager, with host-mode ports.
x-logging: &logging
  driver: json-file
  options: { max-size: 10m, max-file: "3" }
services:
  proxy:
    image: traefik:v3.1
    command:
      - --providers.swarm.endpoint=unix:///var/run/docker.sock
      - --entrypoints.web.address=:80
      - --entrypoints.websecure.address=:443
    ports:
      - { target: 80, published: 80, protocol: tcp, mode: host }
      - { target: 443, published: 443, protocol: tcp, mode: host }
    volumes:
      - type: bind
        source: /var/run/docker.sock
        target: /var/run/docker.sock
        read_only: true
      - certificates:/acme
    networks: [public]
    logging: *logging
    deploy:
      mode: global
      placement:
        constraints:
          - node.role==manager
      labels:
        traefik.enable: "true"
        traefik.http.routers.api.rule: Host(`proxy.example.com`) && PathPrefix(`/api`)
        traefik.http.middlewares.auth.basicauth.users: admin:$$2y$$05$$abcdef
  whoami:
    image: traefik/whoami
    networks: [public]
    logging: *logging
    deploy:
      endpoint_mode: dnsrr
      labels:
        - traefik.enable=true
        - traefik.http.services.whoami.loadbalancer.server.port=80
networks:
  public:
    external: true
    name: traefik-public
volumes: { certificates: {} }
