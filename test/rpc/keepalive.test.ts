import { once } from "node:events";
import { createSecureServer, type ServerHttp2Stream } from "node:http2";
import test from "ava";
import { dial, manager, until, worker } from "./lab.ts";
import { openSession } from "./routes.ts";

/** Docker's managers close a connection after three pings that are closer together than this. */
const MIN_PING_INTERVAL_MS = 300_000;

test("keepalive: a silent stream sends no more pings than Docker's managers allow", async (t) => {
  // Skips the long waits of grpc-js and adds them up.
  const { setTimeout } = globalThis;
  let skippedMs = 0;
  const skipping = (callback: () => void, ms = 0): NodeJS.Timeout => {
    if (ms < 20_000 || ms > 1_000_000) return setTimeout(callback, ms);
    return setTimeout(() => {
      skippedMs += ms;
      callback();
    }, 1);
  };
  globalThis.setTimeout = skipping as typeof setTimeout;
  t.teardown(() => (globalThis.setTimeout = setTimeout));

  const pingsAtMs: number[] = [];
  const server = createSecureServer({ cert: manager.certificate, key: manager.key });
  server.on("session", (session) => session.on("ping", () => pingsAtMs.push(skippedMs)));
  server.on("stream", (stream: ServerHttp2Stream) => {
    stream.on("error", () => undefined);
    stream.respond({ ":status": 200, "content-type": "application/grpc" });
    stream.write(Buffer.alloc(5)); // One empty message, then silence.
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => server.close());
  const { port } = server.address() as { port: number };

  const stream = await openSession(dial(t, worker, `127.0.0.1:${port}`));
  await until(() => pingsAtMs.length >= 4, "four pings");
  await stream.return?.();

  const intervals = pingsAtMs.slice(1).map((atMs, index) => atMs - pingsAtMs[index]!);
  t.true(Math.min(...intervals) > MIN_PING_INTERVAL_MS, intervals.join(" "));
});
