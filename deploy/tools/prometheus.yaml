# Scrapes the daemons (--metrics-addr :9324) and the tasks on the network "metrics".
# Set SOCKET_GID to `stat -c %g /run/skein-view/docker.sock`.
services:
  prometheus:
    image: prom/prometheus
    user: "65534:${SOCKET_GID:?set it to the group id of the API socket}"
    ports: ["9090:9090"]
    networks: [metrics]
    volumes: ["/run/skein-view:/run/skein-view:ro", "samples:/prometheus"]
    configs:
      - { source: scrape, target: /etc/prometheus/prometheus.yml }
    deploy:
      placement: { constraints: [node.role == manager] }

configs:
  scrape:
    content: |
      global:
        scrape_interval: ${REFRESH_INTERVAL:-30s}
      scrape_configs:
        - job_name: skein
          dockerswarm_sd_configs:
            - host: unix:///run/skein-view/docker.sock
              role: nodes
              port: 9324
              refresh_interval: ${REFRESH_INTERVAL:-30s}
          relabel_configs:
            - { source_labels: [__meta_dockerswarm_node_hostname], target_label: hostname }
        - job_name: tasks
          dockerswarm_sd_configs:
            - host: unix:///run/skein-view/docker.sock
              role: tasks
              port: 8080 # For services without a published port.
              refresh_interval: ${REFRESH_INTERVAL:-30s}
              filters: [{ name: desired-state, values: [running] }]
          relabel_configs:
            - { source_labels: [__meta_dockerswarm_network_name], regex: metrics, action: keep }
            - { source_labels: [__meta_dockerswarm_service_name], target_label: job }

networks:
  metrics: { name: metrics }

volumes:
  samples:
