# skeind in a container. The host's engine runs the tasks, so its socket is mounted in:
#   docker build -f deploy/Dockerfile --build-arg SKEIN_COMMIT=$(git rev-parse --short HEAD) -t skein .
#   docker run -d --name skeind --network host --restart always \
#     -v /var/run/docker.sock:/var/run/docker.sock -v skein:/var/lib/skein -v /run/skein:/run/skein \
#     -v /run/skein-tasks:/run/skein-tasks -v /run/skein-view:/run/skein-view -v /dev/shm/skein:/dev/shm/skein skein
# The last two hold the tasks' secrets (docs/reference/skeind.md). The host's engine must see them at the same paths.
# This node cannot create overlay networks. For those, install skeind on the host (docs/start/install.md).
ARG NODE_IMAGE=node:26-trixie-slim

FROM $NODE_IMAGE AS build
WORKDIR /skein
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts
COPY . .
ARG SKEIN_COMMIT
RUN npm run -s prepare && node build/tools/release/image-files.js

FROM $NODE_IMAGE
# For backups. A base image that has restic needs no network.
RUN command -v restic || { apt-get update \
 && apt-get install -y --no-install-recommends restic ca-certificates openssh-client \
 && rm -r /var/lib/apt/lists/*; }
ENV NODE_ENV=production
# As in skeind.service.
ENV MALLOC_MMAP_THRESHOLD_=32768
WORKDIR /skein
COPY --from=build /skein/dist/image ./
RUN ln -s /skein/build/bin/skeind.js /usr/local/bin/skeind \
 && ln -s /skein/build/bin/skein.js /usr/local/bin/skein
VOLUME /var/lib/skein
EXPOSE 2377
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s CMD ["skein", "version"]
ENTRYPOINT ["skeind"]
CMD ["--state-dir", "/var/lib/skein", "--host", "unix:///run/skein/skein.sock", "--host", "unix:///run/skein/docker.sock", "--host", "unix:///run/skein-view/docker.sock,role=viewer"]
