# Jobs: a one-off migration and a sweep on every node.
services:
  migrate:
    image: example/app:5
    command: ["./migrate", "--to", "latest"]
    deploy:
      {
        mode: replicated-job,
        replicas: 1,
        restart_policy: { condition: on-failure, max_attempts: 3 },
      }
  shards:
    image: example/app:5
    entrypoint: /bin/sh -c
    command: 'echo "shard $${SHARD}"'
    deploy: { mode: replicated-job, replicas: 10 }
  sweep:
    image: busybox:1
    command: find /cache -mtime +7 -delete
    volumes: [/var/cache/app:/cache]
    deploy: { mode: global-job }
