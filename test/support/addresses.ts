import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type ListenOptions, type Server } from "node:net";
import { threadId } from "node:worker_threads";
import { must } from "../../src/base/assert.ts";
import { HAS_LOOPBACK_NETWORK } from "./platform.ts";

/** Below 32768, where the ports begin that Linux assigns to clients and to listeners on port 0. */
const FIRST_PORT = 20_000;
const PORT_COUNT = 10_000;

/**
 * Reserves a TCP and UDP port on all addresses until this test worker ends. For servers that must
 * know their port in advance or come back on it; others should listen on port 0.
 */
export async function reservePort(): Promise<number> {
  const used = portsInUse();
  const ports = Array.from({ length: PORT_COUNT }, (_, at) => FIRST_PORT + at);
  return reserve(
    ports.filter((port) => !used.has(port)),
    existsSync("/proc/net") ? lock : lockPort,
  );
}

/** Reserves 256 loopback addresses until this test worker ends. Returns their first three octets. */
export function reserveLoopbackNetwork(): Promise<string> {
  return reserve(
    Array.from({ length: 100 * 250 }, (_, at) => `127.${100 + Math.floor(at / 250)}.${at % 250}`),
    lock,
  );
}

/** Returns `IP:PORT` for each host's number: that address of a network, or a port of 127.0.0.1 if there is no other. */
export async function reserveHosts(
  numbers: readonly number[],
  port: number,
): Promise<(number: number) => string> {
  if (HAS_LOOPBACK_NETWORK) {
    const network = await reserveLoopbackNetwork();
    return (number) => `${network}.${number}:${port}`;
  }
  const ports = await Promise.all(numbers.map(reservePort));
  return (number) => `127.0.0.1:${must(ports[numbers.indexOf(number)], "the host is reserved")}`;
}

async function reserve<T extends string | number>(
  candidates: readonly T[],
  take: (candidate: T) => Promise<boolean>,
): Promise<T> {
  // Workers start at different offsets, so that a released candidate is not reused at once.
  const start = 101 * process.pid + 17 * threadId;
  for (let step = 0; step < candidates.length; step++) {
    const candidate = must(candidates[(start + step) % candidates.length], "the index is in range");
    if (await take(candidate)) return candidate;
  }
  throw new Error("All test addresses are reserved");
}

/** An abstract socket excludes other threads, processes and users, and leaves no file behind. */
async function lock(name: string | number): Promise<boolean> {
  return (await tryListen({ path: `\0skein-test-${name}` })) !== undefined;
}

/** Other systems have neither abstract sockets nor a list of the ports. A lower port is the lock. */
async function lockPort(port: number): Promise<boolean> {
  const host = "127.0.0.1";
  const probe =
    (await tryListen({ host, port: port - PORT_COUNT })) && (await tryListen({ host, port }));
  if (probe) await once(probe.close(), "close");
  return probe !== undefined;
}

async function tryListen(options: ListenOptions): Promise<Server | undefined> {
  const server = createServer().listen(options).unref();
  try {
    await once(server, "listening");
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return undefined;
    throw error;
  }
}

/** Local ports of all sockets on this machine. */
function portsInUse(): ReadonlySet<number> {
  const tables = ["tcp", "tcp6", "udp", "udp6"].map((name) => `/proc/net/${name}`);
  const text = tables.map((path) => (existsSync(path) ? readFileSync(path, "utf8") : "")).join("");
  const sockets = text.matchAll(/^ *\d+: \w+:(\w+)/gm);
  return new Set(Array.from(sockets, ([, port = ""]) => Number.parseInt(port, 16)));
}
