# A trial cluster of three managers on one machine, each a container beside the host's engine.
# deploy/trial.sh brings it up and joins the three. They share one engine.
# In production, run one skeind per host (deploy/skeind.service).

x-manager: &manager
  image: skein
  build: { context: .., dockerfile: deploy/Dockerfile }
  restart: unless-stopped
  environment: { SKEIN_HOST: "unix:///run/skein/skein.sock" }

services:
  m1:
    <<: *manager
    hostname: m1
    command: "--state-dir /var/lib/skein --host unix:///run/skein/skein.sock --hostname m1"
    volumes:
      [
        "m1:/var/lib/skein",
        "/var/run/docker.sock:/var/run/docker.sock",
        "/run/skein-tasks:/run/skein-tasks",
        "/dev/shm/skein:/dev/shm/skein",
      ]
    networks: { trial: { ipv4_address: 10.99.0.11 } }
  m2:
    <<: *manager
    hostname: m2
    command: "--state-dir /var/lib/skein --host unix:///run/skein/skein.sock --hostname m2"
    volumes:
      [
        "m2:/var/lib/skein",
        "/var/run/docker.sock:/var/run/docker.sock",
        "/run/skein-tasks:/run/skein-tasks",
        "/dev/shm/skein:/dev/shm/skein",
      ]
    networks: { trial: { ipv4_address: 10.99.0.12 } }
  m3:
    <<: *manager
    hostname: m3
    command: "--state-dir /var/lib/skein --host unix:///run/skein/skein.sock --hostname m3"
    volumes:
      [
        "m3:/var/lib/skein",
        "/var/run/docker.sock:/var/run/docker.sock",
        "/run/skein-tasks:/run/skein-tasks",
        "/dev/shm/skein:/dev/shm/skein",
      ]
    networks: { trial: { ipv4_address: 10.99.0.13 } }

volumes: { m1: {}, m2: {}, m3: {} }
networks:
  trial:
    ipam: { config: [{ subnet: 10.99.0.0/24 }] }
