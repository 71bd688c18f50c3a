# Routes to services that join the network "proxy" and have Traefik's labels under deploy.labels.
services:
  traefik:
    image: traefik:v3
    command:
      - --providers.swarm.endpoint=unix:///run/skein-view/docker.sock
      - --providers.swarm.network=proxy
      - --providers.swarm.exposedByDefault=false
      - --entryPoints.web.address=:80
    ports: ["80:80"]
    networks: [proxy]
    volumes: ["/run/skein-view:/run/skein-view:ro"]
    deploy:
      placement: { constraints: [node.role == manager] }

networks:
  proxy: { name: proxy }
