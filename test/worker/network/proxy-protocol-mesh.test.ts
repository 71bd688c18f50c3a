import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import test from "ava";
import { realClock } from "../../../src/system/real/clock.ts";
import { ProxyProtocolMesh } from "../../../src/worker/network/proxy-protocol-mesh.ts";
import type { ProxiedPort } from "../../../src/worker/overlay/balancers.ts";
import { reservePort } from "../../support/addresses.ts";
import { testNeeding } from "../../support/requirements.ts";

const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };

/** Starts a backend that echoes its input after the client half-closes. */
async function newTask(host = "127.0.0.1", port = 0): Promise<{ server: Server; port: number }> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    let reply = "";
    socket.setEncoding("latin1").on("data", (more: string) => (reply += more));
    socket.on("end", () => socket.end(`${host} received ${reply}`));
    socket.on("error", () => undefined);
  });
  server.listen(port, host);
  await once(server, "listening");
  return { server, port: (server.address() as AddressInfo).port };
}

async function ask(
  host: string,
  port: number,
  payload: string,
): Promise<{ reply: string; by: number }> {
  const caller = connect({ host, port, allowHalfOpen: true });
  await once(caller, "connect");
  const by = caller.localPort ?? 0;
  caller.end(payload);
  return { reply: await text(caller), by };
}

const refusal = async (port: number): Promise<string | undefined> => {
  const [error] = (await once(connect({ host: "127.0.0.1", port }), "error")) as [
    NodeJS.ErrnoException,
  ];
  return error.code;
};

const portOf = (
  published: number,
  target: number,
  more: Partial<ProxiedPort> = {},
): ProxiedPort => ({
  published,
  target,
  version: 1,
  backends: ["127.0.0.1"],
  affinitySeconds: 0,
  ...more,
});

testNeeding("IPv6").serial(
  "proxy protocol: the backend receives the header and then all data, over IPv4 and IPv6",
  async (t) => {
    const task = await newTask();
    const published = await reservePort();
    const mesh = new ProxyProtocolMesh({ clock: realClock, log: silent });
    t.deepEqual(await mesh.open([portOf(published, task.port)]), []);

    const payload = "x".repeat(500_000);
    const ipv4 = await ask("127.0.0.1", published, payload);
    t.is(
      ipv4.reply,
      `127.0.0.1 received PROXY TCP4 127.0.0.1 127.0.0.1 ${ipv4.by} ${published}\r\n${payload}`,
    );
    const ipv6 = await ask("::1", published, "hello");
    t.is(ipv6.reply, `127.0.0.1 received PROXY TCP6 ::1 ::1 ${ipv6.by} ${published}\r\nhello`);
    await mesh.open([portOf(published, task.port, { version: 2 })]);
    t.regex(
      (await ask("127.0.0.1", published, "bye")).reply,
      /\r\n\r\n\0\r\nQUIT\n!\x11\0\f.*bye$/s,
    );

    mesh.close();
    t.is(await refusal(published), "ECONNREFUSED");
    task.server.close();
  },
);

testNeeding("127.0.0.2").serial(
  "proxy protocol: new connections rotate over the current backends, and open ones survive updates",
  async (t) => {
    const target = await reservePort();
    const tasks = [await newTask("127.0.0.1", target), await newTask("127.0.0.2", target)];
    const published = await reservePort();
    const mesh = new ProxyProtocolMesh({ clock: realClock, log: silent });
    const both = portOf(published, target, { backends: ["127.0.0.1", "127.0.0.2"] });
    await mesh.open([both]);
    const respondingBackends = async (count: number): Promise<string[]> => {
      const reply = [];
      for (let at = 0; at < count; at++) reply.push((await ask("127.0.0.1", published, "")).reply);
      return [...new Set(reply.map((each) => each.split(" ")[0] ?? ""))].sort();
    };
    t.deepEqual(await respondingBackends(4), ["127.0.0.1", "127.0.0.2"]);

    const open = connect({ host: "127.0.0.1", port: published, allowHalfOpen: true });
    open.write("begun");
    await once(open, "connect");
    await mesh.open([portOf(published, target, { backends: ["127.0.0.2"] })]);
    t.deepEqual(await respondingBackends(4), ["127.0.0.2"]);
    mesh.closeOthers([]);
    t.is(await refusal(published), "ECONNREFUSED");
    open.end(" and ended");
    t.regex(await text(open), /begun and ended$/);

    mesh.close();
    for (const { server } of tasks) server.close();
  },
);

testNeeding("127.0.0.2").serial(
  "proxy protocol: tries another backend on failure, and resets the client if all fail",
  async (t) => {
    const task = await newTask("127.0.0.2", await reservePort());
    const published = await reservePort();
    const mesh = new ProxyProtocolMesh({ clock: realClock, log: silent });
    await mesh.open([portOf(published, task.port, { backends: ["127.0.0.1", "127.0.0.2"] })]);
    for (let count = 0; count < 3; count++)
      t.regex((await ask("127.0.0.1", published, "")).reply, /^127\.0\.0\.2/);

    await mesh.open([portOf(published, task.port, { backends: ["127.0.0.1"] })]);
    t.is(await refusal(published), "ECONNRESET");
    mesh.close();
    task.server.close();
  },
);

testNeeding("127.0.0.2").serial(
  "proxy protocol: resets only the clients of a dead backend",
  async (t) => {
    const target = await reservePort();
    const backends = ["127.0.0.1", "127.0.0.2"];
    const tasks = await Promise.all(backends.map((host) => newTask(host, target)));
    const published = await reservePort();
    const mesh = new ProxyProtocolMesh({ clock: realClock, log: silent });
    await mesh.open([portOf(published, target, { backends })]);
    const callers = [];
    for (const { server } of tasks) {
      callers.push(connect({ host: "127.0.0.1", port: published, allowHalfOpen: true }));
      const [accepted] = (await once(server, "connection")) as [Socket];
      await once(accepted, "data"); // The header.
    }

    mesh.reset(["127.0.0.1"]);

    await t.throwsAsync(text(callers[0]!), { code: "ECONNRESET" });
    t.regex(await text(callers[1]!.end("still open")), /^127\.0\.0\.2 .*still open$/s);
    mesh.close();
    for (const { server } of tasks) server.close();
  },
);

test.serial("proxy protocol: reports a port that is already in use", async (t) => {
  const task = await newTask("0.0.0.0");
  const mesh = new ProxyProtocolMesh({ clock: realClock, log: silent });
  const [failure] = await mesh.open([portOf(task.port, 1)]);
  t.regex(failure ?? "", new RegExp(`published port ${task.port} is not served: .*EADDRINUSE`));
  mesh.close();
  task.server.close();
});

testNeeding("127.0.0.2").serial(
  "proxy protocol: services that share a port get the clients of their own address",
  async (t) => {
    const mesh = new ProxyProtocolMesh({ clock: realClock, log: silent });
    t.teardown(() => mesh.close());
    const [published, hosts] = [await reservePort(), ["127.0.0.1", "127.0.0.2"]];
    const ports: ProxiedPort[] = [];
    for (const host of hosts) {
      const { server, port } = await newTask(host);
      t.teardown(() => void server.close());
      ports.push(
        portOf(published, port, { version: 0, backends: [host], addresses: [`${host}/32`] }),
      );
    }

    t.deepEqual(await mesh.open(ports), []);
    for (const host of hosts) t.is((await ask(host, published, "a")).reply, `${host} received a`);

    await mesh.open(ports.slice(1));
    t.is(await refusal(published), "ECONNREFUSED");
  },
);
