# A blog: one web service, one database, both passwords as secrets.
services:
  wordpress:
    image: wordpress:6-apache
    ports:
      - "8080:80"
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/db_password
    secrets:
      - db_password
    networks:
      - front
      - back
    volumes:
      - uploads:/var/www/html/wp-content/uploads
    deploy:
      replicas: 2
      update_config:
        order: start-first
        failure_action: rollback
  db:
    image: mariadb:11
    command: --character-set-server=utf8mb4 --innodb-buffer-pool-size=256M
    environment:
      - MARIADB_DATABASE=wordpress
      - MARIADB_USER=wordpress
      - MARIADB_PASSWORD_FILE=/run/secrets/db_password
      - MARIADB_ROOT_PASSWORD_FILE=/run/secrets/db_root_password
    secrets: [db_password, db_root_password]
    volumes:
      - type: volume
        source: data
        target: /var/lib/mysql
        volume:
          nocopy: true
    networks: [back]
    healthcheck:
      test: ["CMD", "healthcheck.sh", "--connect", "--innodb_initialized"]
      interval: 10s
      timeout: 5s
      retries: 5
      start_period: 1m
    deploy:
      placement:
        constraints: [node.labels.disk == ssd]
networks:
  front:
  back:
    internal: true
volumes:
  uploads:
  data:
    driver: local
    driver_opts: { type: none, o: bind, device: /srv/mysql }
secrets:
  db_password: { file: ./files/password.txt }
  db_root_password: { file: ./files/password.txt }
