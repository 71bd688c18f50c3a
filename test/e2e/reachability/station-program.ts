// Runs in one network namespace, where it listens and probes for the process that started it.
// Arguments: its name, and the path of the namespace's resolv.conf.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createServer, isIPv6, type Socket } from "node:net";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { answerQuery, framed, readAddresses, unframed, writeQuery } from "./dns-wire.ts";
import type { Call, Reply, Requests } from "./station.ts";

const [name = "", resolvConf = ""] = process.argv.slice(2);
/** IDs of the calls that have arrived here, whether or not the reply got back. */
const arrivals = new Set<string>();

const handlers: Requests = {
  interfaces: () => Promise.resolve(networkInterfaces()),
  arrivals: () => Promise.resolve([...arrivals]),
  listen: async ({ port, udpAddresses }) => {
    const respond = port === 53 ? resolveName : identify;
    const server = createServer((socket) => {
      socket.on("error", () => undefined);
      onMessage(socket, (message) => socket.end(framed(respond(message))));
    });
    await once(server.listen({ port, backlog: 4096 }), "listening");
    for (const address of udpAddresses) await listenUdp(address, port, respond);
    return true;
  },
  call: ({ calls, timeoutMs }) => {
    const [, nameserver = ""] = /^nameserver\s+(\S+)/m.exec(readFileSync(resolvConf, "utf8")) ?? [];
    return Promise.all(calls.map((call) => perform(call, nameserver, timeoutMs)));
  },
};

process.on("disconnect", () => process.exit());
process.on("message", ({ method, argument }: { method: keyof Requests; argument: never }) => {
  void handlers[method](argument).then((result) => process.send?.(result));
});

function identify(message: Buffer): Buffer {
  arrivals.add(message.toString());
  return Buffer.from(name);
}

function resolveName(query: Buffer): Buffer {
  const { label, answer } = answerQuery(query);
  arrivals.add(label);
  return answer;
}

async function listenUdp(
  address: string,
  port: number,
  respond: (message: Buffer) => Buffer,
): Promise<void> {
  const type = isIPv6(address) ? "udp6" : "udp4";
  const socket = createSocket({ type, recvBufferSize: 1 << 22 });
  // A new IPv6 address cannot be bound until duplicate address detection has ended.
  for (let attempt = 1; ; attempt++) {
    try {
      await once(socket.bind(port, address), "listening");
      break;
    } catch (error) {
      if (attempt === 300) throw error;
      await sleep(100);
    }
  }
  socket.on("message", (message, from) =>
    socket.send(respond(message), from.port, from.address, () => undefined),
  );
}

function onMessage(socket: Socket, handle: (message: Buffer) => void): void {
  let received = Buffer.alloc(0);
  socket.on("data", (data: Buffer) => {
    received = Buffer.concat([received, data]);
    const message = unframed(received);
    if (message) handle(message);
  });
}

async function perform(call: Call, nameserver: string, timeoutMs: number): Promise<Reply> {
  const isLookup = call.port === 53;
  const request = isLookup ? writeQuery(call.to, call.family) : Buffer.from(call.id);
  const response = await exchange(
    { ...call, to: isLookup ? nameserver : call.to },
    request,
    timeoutMs,
  );
  if (typeof response === "string") return { error: response };
  const answer = isLookup ? readAddresses(response).join() : response.toString();
  return answer === "" ? { error: "no records" } : { answer };
}

/** Uses a new socket, and so a new conntrack entry. Returns the response or an error code. */
function exchange(
  { protocol, to, port }: Call,
  request: Buffer,
  timeoutMs: number,
): Promise<Buffer | string> {
  return new Promise((resolve) => {
    const open = new AbortController();
    const finish = (result: Buffer | string): void => {
      resolve(result);
      clearTimeout(timer);
      open.abort();
    };
    const fail = ({ code = "failed" }: NodeJS.ErrnoException): void => finish(code);
    // After a stall, timers fire before waiting responses are read.
    const timer = setTimeout(() => setImmediate(finish, "timeout"), timeoutMs);
    if (protocol === "tcp") {
      const socket = connect({ host: to, port }).on("error", fail);
      open.signal.addEventListener("abort", () => socket.destroy());
      onMessage(socket, finish);
      socket.on("end", () => finish("closed")).write(framed(request));
    } else {
      const socket = createSocket({ type: isIPv6(to) ? "udp6" : "udp4", signal: open.signal });
      socket.on("error", fail).on("message", finish);
      socket.on("connect", () => socket.send(request)).connect(port, to);
    }
  });
}
