services:
  app:
    image: example/app
    logging:
      driver: gelf
      options:
        gelf-address: udp://127.0.0.1:12201
        tag: "{{.Name}}"
  quiet:
    image: example/noisy
    logging: { driver: none }
  limits:
    image: example/app
    logging: { options: { max-file: 5 } }
