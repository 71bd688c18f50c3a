services:
  prometheus:
    image: prom/prometheus:v2.53.0
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
        uid: "65534"
        mode: 0440
    user: "65534:65534"
    volumes: [metrics:/prometheus]
    deploy:
      resources:
        limits: { cpus: "1.5", memory: 2G, pids: 200 }
        reservations: { cpus: 0.25, memory: 512M }
      placement:
        max_replicas_per_node: 1
        preferences:
          - spread: node.labels.zone
  node-exporter:
    image: prom/node-exporter:v1.8.1
    command: ["--path.rootfs=/host"]
    hostname: "{{.Node.Hostname}}"
    environment: { NODE_ID: "{{.Node.ID}}" }
    volumes:
      - /:/host:ro,rslave
    deploy: { mode: global }
  grafana:
    image: grafana/grafana:11.1.0
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/admin
      GF_SERVER_ROOT_URL: ${GRAFANA_URL:?the address people will type}
    secrets: [{ source: admin, target: admin, mode: 0400, uid: "472" }]
    user: "472"
    read_only: true
    oom_score_adj: -500
    tmpfs:
      - /tmp:size=64m,mode=1777
configs:
  prometheus:
    content: |
      scrape_configs:
        - job_name: swarm
          dockerswarm_sd_configs: [{host: "unix:///var/run/docker.sock", role: tasks}]
secrets:
  admin:
    environment: GRAFANA_PASSWORD
volumes: { metrics }
