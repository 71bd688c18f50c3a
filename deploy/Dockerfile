# skeind in a container. The host's engine runs the tasks, so its socket is mounted in:
#   docker build -f deploy/Dockerfile -t skein .
#   docker run -d --name skeind --network host --restart always \
#     -v /var/run/docker.sock:/var/run/docker.sock -v skein:/var/lib/skein -v /run/skein:/run/skein \
#     -v /dev/shm/skein:/dev/shm/skein skein
# /dev/shm/skein holds the tasks' secrets. The host's engine must see it at the same path.
# This node cannot create overlay networks. For those, install skeind on the host (docs/install.md).
FROM node:20-bookworm-slim AS build
WORKDIR /skein
COPY package.json package-lock.json .npmrc ./
RUN npm ci
COPY . .
RUN npm run -s build && npm prune --omit=dev

FROM node:20-bookworm-slim
ENV NODE_ENV=production
WORKDIR /skein
COPY --from=build /skein/package.json ./
COPY --from=build /skein/node_modules node_modules
COPY --from=build /skein/build/bin build/bin
COPY --from=build /skein/build/src build/src
COPY --from=build /skein/build/compat build/compat
RUN ln -s /skein/build/bin/skeind.js /usr/local/bin/skeind \
 && ln -s /skein/build/bin/skein.js /usr/local/bin/skein \
 && chmod +x build/bin/*.js
VOLUME /var/lib/skein
EXPOSE 2377
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s CMD ["skein", "version"]
ENTRYPOINT ["skeind"]
CMD ["--state-dir", "/var/lib/skein", "--host", "unix:///run/skein/skein.sock", "--host", "unix:///run/skein/docker.sock"]
