# Serves Portainer on port 9443, with an agent on every node.
services:
  agent:
    image: portainer/agent:lts
    networks: [agents]
    # The agent opens /var/run/docker.sock.
    volumes: ["/run/skein:/var/run:ro"]
    deploy: { mode: global }
  portainer:
    image: portainer/portainer-ce:lts
    command: [--host, "tcp://tasks.agent:9001", --tlsskipverify]
    ports: ["9443:9443"]
    networks: [agents]
    volumes: ["settings:/data"]
    deploy:
      placement: { constraints: [node.role == manager] }

networks:
  agents:

volumes:
  settings:
