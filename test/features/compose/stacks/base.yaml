# Base file, overridden by base.production.yaml.
services:
  api:
    image: example/api:latest
    command: ["serve", "--debug"]
    environment: [LEVEL=debug, REGION=eu]
    ports: ["8080:80", "9229:9229"]
    volumes: ["./src:/app", "cache:/cache"]
    deploy: { replicas: 1, labels: { tier: api } }
    healthcheck: { test: [CMD, "true"], interval: 5s }
volumes: { cache }
