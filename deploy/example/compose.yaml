# A visit counter. Run `skein up` in this folder, then open port 8080 of any node.

services:
  web:
    build: .
    ports:
      - "8080:8000"
    deploy:
      replicas: 3
    # With a health check, an update sends requests only to tasks that can answer.
    healthcheck:
      test: wget -qO- http://127.0.0.1:8000/health
      interval: 5s
    depends_on:
      redis:
        condition: service_healthy

  redis:
    image: redis:7-alpine
    # Without its log, Redis would lose up to an hour of visits in a crash.
    command: redis-server --appendonly yes
    volumes:
      - data:/data
    healthcheck:
      test: redis-cli ping
      interval: 5s

volumes:
  data:
