FROM debian:13-slim
RUN apt-get update && apt-get install --yes --no-install-recommends curl iproute2 keepalived && rm -r /var/lib/apt/lists
COPY run.sh /
CMD ["sh", "/run.sh"]
