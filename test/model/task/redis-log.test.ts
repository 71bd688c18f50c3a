import test from "ava";
import { redisServerOf } from "../../../src/model/task/redis-log.ts";

for (const [image, words, log, variable] of [
  ["redis:7-alpine", [], "off"],
  ["mirror.invalid:5000/valkey/valkey:8@sha256:12", ["--maxmemory", "1g"], "off"],
  ["own", ["/usr/bin/redis-server", "--save", "60", "1"], "off"],
  ["redis", ["--appendonly yes"], "on"],
  ["redis", ["sh", "-c", 'exec redis-server --requirepass "$P" --appendonly "yes"'], "on"],
  ["redis", ["--appendonly", "no", "--appendonly", "YES"], "on"],
  ["redis", ["redis-server", "--save", ""], "declined"],
  ["redis", ["redis-server", "--appendonly", "no"], "declined"],
  ["redis", ["/etc/redis.conf"], "unknown"],
  ["redis", ["redis-server", "/run/secrets/settings"], "unknown"],
  ["redis", ["sh", "-c", "redis-server --appendonly $LOG"], "unknown"],
  ["redis/redis-stack-server", [], "off"],
  ["redis/redis-stack-server", [], "on", "REDIS_ARGS=--appendonly yes"],
  ["bitnami/redis", [], "on"],
  ["bitnami/valkey", [], "declined", "VALKEY_AOF_ENABLED=no"],
  ["redis", ["redis-server", "s.conf", "--sentinel"], undefined],
  ["redis", ["redis-cli", "ping"], undefined],
  ["app", ["worker", "--queue", "redis-server"], undefined],
  ["oliver006/redis_exporter", [], undefined],
] as const) {
  test(`redisServerOf: the log of ${image} ${JSON.stringify(words)} is ${log}`, (t) => {
    t.is(redisServerOf({ image, words, env: variable ? [variable] : [] })?.log, log);
  });
}
