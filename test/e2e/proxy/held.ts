import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { json } from "node:stream/consumers";
import { open, openWebSocket, optionsOf, type Echo, type Target } from "./client.ts";

const HOLD_LIMIT_MS = 600_000;

/** Throws unless the connection still works, and closes it. */
type Check = (signal: AbortSignal) => Promise<unknown>;

/** One connection is idle, on one only the server sends, and on one only the client. */
const KINDS: Record<string, (target: Target) => Promise<Check>> = {
  async WebSocket(target) {
    const socket = (await openWebSocket(target)).on("error", () => undefined).unref();
    return (signal) => {
      socket.write("x");
      return once(socket, "data", { signal }).finally(() => socket.destroy());
    };
  },
  async stream(target) {
    const events = (await open({ ...target, path: "/ticks" }))
      .on("error", () => undefined)
      .resume();
    return (signal) => once(events, "data", { signal }).finally(() => events.destroy());
  },
  async upload(target) {
    const upload = request(optionsOf({ ...target, method: "POST" })).on("error", () => undefined);
    await new Promise((resolve) => upload.write("x", resolve));
    let sent = 1;
    const timer = setInterval(() => upload.write(String(sent++ % 10)), 200).unref();
    return async (signal) => {
      clearInterval(timer);
      const [response] = (await once(upload.end(), "response", { signal })) as [IncomingMessage];
      const { bytes } = (await json(response)) as Echo;
      if (bytes !== sent) throw new Error(`${bytes} of ${sent} bytes arrived`);
    };
  },
};

/** Opens long connections to `web-app.ts`. `end` describes those that have broken. */
export async function holdConnections(
  targets: readonly Target[],
): Promise<{ end(): Promise<readonly string[]> }> {
  const checks = new Map<string, Check>();
  for (const target of targets) {
    for (const [kind, hold] of Object.entries(KINDS))
      checks.set(
        `${kind} to ${target.address}`,
        await hold({ ...target, timeoutMs: HOLD_LIMIT_MS }),
      );
  }
  const failureOf = ([name, check]: [string, Check]) =>
    check(AbortSignal.timeout(20_000)).then(
      () => [],
      (error: unknown) => `${name}: ${String(error)}`,
    );
  return { end: async () => (await Promise.all([...checks].map(failureOf))).flat() };
}
