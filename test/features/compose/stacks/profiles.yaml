name: shop
services:
  shop:
    image: example/shop
  debugger:
    image: example/debugger
    profiles: [debug]
    tty: true
    stdin_open: true
  seed:
    image: example/seed
    profiles: [setup, debug]
