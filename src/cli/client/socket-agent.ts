import { Agent } from "node:http";
import type * as Https from "node:https";
import { createRequire } from "node:module";
import type { ClientTls } from "./tls.ts";

/** Loaded on demand, because most commands use a Unix socket. */
function https(): typeof Https {
  return createRequire(import.meta.url)("node:https") as typeof Https;
}

export function socketAgent(keepAlive: boolean, tls: ClientTls | undefined): Agent {
  const options = { keepAlive, maxSockets: 8 };
  return tls ? new (https().Agent)({ ...options, ...tlsOptions(tls) }) : new Agent(options);
}

export function tlsOptions({ ca, cert, key }: ClientTls): {
  ca: Buffer;
  cert: Buffer;
  key: Buffer;
} {
  return { ca: Buffer.from(ca), cert: Buffer.from(cert), key: Buffer.from(key) };
}
