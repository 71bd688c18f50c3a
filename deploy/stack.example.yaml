# Example stack: a published web server, an internal cache, one config and one secret.
#
#   SHOP_KEY=anything skein stack deploy -c stack.example.yaml shop
#
# Deploy again with another GREETING or SHOP_KEY: Skein rotates the config or secret and updates web.
services:
  web:
    image: nginx:${NGINX_VERSION:-1.27}-alpine
    ports: ["8080:80"]
    networks: [front, back]
    configs:
      - source: page
        target: /usr/share/nginx/html/index.html
    secrets: [key]
    healthcheck:
      test: wget -qO- http://localhost/ || exit 1
      interval: 5s
      retries: 3
    deploy:
      replicas: 3
      update_config: { order: start-first, failure_action: rollback, monitor: 10s }
      resources: { limits: { cpus: "0.5", memory: 128M } }
      placement:
        preferences: [{ spread: node.labels.zone }]
  cache:
    image: redis:7-alpine
    networks: [back]
    stop_grace_period: 30s
    deploy:
      restart_policy: { condition: any, delay: 2s }

networks:
  front:
  back:
    internal: true

configs:
  page:
    content: <h1>${GREETING:-It works}</h1>

secrets:
  key:
    environment: SHOP_KEY
