x-node: &node
  image: elasticsearch:8.14.1
  environment: &node-environment
    cluster.name: es
    discovery.seed_hosts: es-master
    ES_JAVA_OPTS: -Xms1g -Xmx1g
  ulimits: { memlock: -1 }
  healthcheck: &node-health
    test: curl -fs http://localhost:9200/_cat/health || exit 1
    interval: 30s
    start_period: 2m
services:
  es-master:
    <<: *node
    environment:
      <<: *node-environment
      node.roles: master
    deploy: { replicas: 3, endpoint_mode: dnsrr, placement: { max_replicas_per_node: 1 } }
  es-data:
    <<: *node
    environment:
      <<: [*node-environment]
      node.roles: data
    healthcheck:
      <<: *node-health
      interval: 10s
    volumes: [{ type: volume, source: data, target: /usr/share/elasticsearch/data }]
    stop_signal: SIGTERM
    stop_grace_period: 2m
    init: true
    deploy:
      replicas: 2
      resources:
        reservations:
          generic_resources:
            - discrete_resource_spec: { kind: SSD, value: 1 }
volumes:
  data: { name: "{{.Service.Name}}-{{.Task.Slot}}" }
