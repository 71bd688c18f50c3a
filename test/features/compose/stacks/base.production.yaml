services:
  api:
    image: example/api:7.2
    command: ["serve"]
    environment: { LEVEL: info }
    ports: ["80:80"]
    volumes: ["code:/app"]
    deploy: { replicas: 6, labels: [audited=yes] }
volumes: { code }
