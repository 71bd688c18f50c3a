FROM debian:13-slim
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates curl jq && rm -r /var/lib/apt/lists
COPY assign.sh /
CMD ["sh", "/assign.sh"]
