services:
  registry:
    image: registry:2
    ports: ["5000:5000/tcp"]
    environment:
      REGISTRY_STORAGE_DELETE_ENABLED: "true"
      REGISTRY_HTTP_SECRET:
    env_file: ./files/registry.env
    secrets: [certificate]
    ulimits:
      nofile: { soft: 20000, hard: 40000 }
      nproc: 65535
    deploy: { restart_policy: { condition: any, delay: 2s } }
secrets:
  certificate: { external: true, name: registry.example.com.pem }
