import { once } from "node:events";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { createServer, request as httpRequest, type IncomingMessage } from "node:http";
import { Agent, request as httpsRequest, type RequestOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { json, text } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import { isValidToken, signToken } from "../../src/api/board/links.ts";
import { BOARD_ROUTES } from "../../src/api/board/board-routes.ts";
import { mutualTls } from "../../src/api/http/tls.ts";
import { ApiServer } from "../../src/api/server.ts";
import { openBoardTunnel } from "../../src/cli/client/board-tunnel.ts";
import { EngineClient } from "../../src/cli/client/client.ts";
import type { BoardPlan } from "../../src/model/board/details.ts";
import { NodeSpec_Availability } from "../../src/model/generated/types.ts";
import type { BoardOptions } from "../../src/node/board/board-options.ts";
import { lazyBoard } from "../../src/node/board/lazy-board.ts";
import { daemonCommand } from "../../src/node/config/daemon-options.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import { TestCa, type TlsIdentity } from "../api/support/tls-files.ts";
import { skein } from "../cli/run-in-process.ts";
import { SILENT_LOG } from "../manager/support/test-store.ts";
import { Machine, never, until } from "../node/machines.ts";
import { withFeatures } from "../api/support/with-features.ts";

const boardListen = "127.0.0.1:0";

/** Serves a machine's API and board as `skeind` does. */
async function serve(
  t: ExecutionContext,
  { daemon, path, address }: Machine,
  options: BoardOptions,
) {
  const ca = await TestCa.create();
  const context = {
    clock: realClock,
    entropy: realEntropy,
    log: SILENT_LOG,
    certificates: x509Certificates(realClock),
  };
  const board = await lazyBoard({
    ...context,
    daemon,
    options,
    tls: await mutualTls(await ca.issue("server")),
  });
  const socket = `${path}/api.sock`;
  const host = `unix://${socket}`;
  const plain = address.replace(/\d+$/, "4379");
  const api = await ApiServer.open(withFeatures({ ...context, node: daemon, board: board.serve }), [
    host,
    `tcp://${plain}`,
  ]);
  t.teardown(async () => {
    board[Symbol.dispose]();
    ca[Symbol.dispose]();
    await api.close();
  });
  const run = (...args: string[]) => skein(args, { host });
  const link = async () => new URL((await run("board", "--link")).stdout);
  return { ca, socket, plain, run, link };
}

async function oneManager(t: ExecutionContext): Promise<Machine> {
  const [machine] = await Machine.boot(t, 1);
  await machine!.init();
  await until(
    "the node is described",
    async () => (await machine!.nodes())[0]?.description?.resources !== undefined,
  );
  return machine!;
}

/** Requests `path` with the token of `link`, if it has one. */
async function send(
  link: URL,
  path: string,
  options: RequestOptions = {},
  body?: unknown,
): Promise<IncomingMessage> {
  const request = link.protocol === "https:" ? httpsRequest : httpRequest;
  const post = body !== undefined && {
    method: "POST",
    headers: { "Content-Type": "application/json" },
  };
  const call = request(link, {
    path: path + link.search,
    rejectUnauthorized: false,
    agent: false,
    ...post,
    ...options,
  });
  return ((await once(call.end(JSON.stringify(body)), "response")) as [IncomingMessage])[0].on(
    "error",
    () => undefined,
  );
}

async function status(...args: Parameters<typeof send>): Promise<number | undefined> {
  const response = await send(...args);
  await text(response);
  return response.statusCode;
}

function identity({ certificate, key }: TlsIdentity): RequestOptions {
  return { cert: readFileSync(certificate), key: readFileSync(key) };
}

test.serial(
  "board: over TCP it requires TLS and a certificate or link, and is read-only",
  async (t) => {
    const machine = await oneManager(t);
    const served = await serve(t, machine, { boardListen });
    const link = await served.link();
    const bare = new URL(link.origin);
    using stranger = await TestCa.create("stranger");
    const trusted = identity(await served.ca.issue("anna"));
    const crossSite = { headers: { "Sec-Fetch-Site": "cross-site" } };
    // This agent resumes its TLS session from the second request on.
    const agent = new Agent();

    for (const key of [
      "GET /board",
      ...BOARD_ROUTES.map(({ method, path }) => `${method} ${path}`),
    ]) {
      const [method, path = ""] = key.replace("{id}", "x").split(" ");
      t.is(await status(bare, path, { method, agent }), 401, key);
      const response = (await send(link, path, { method })).destroy();
      t.not(response.headers["skein-reason"], "unknownRoute", key);
      t.is(response.statusCode === 403, method === "POST" && !path.endsWith("plan"), key);
    }
    t.is(await status(bare, "/board", trusted), 200);
    t.is(await status(bare, "/board", identity(await stranger.issue("anna"))), 401);
    t.is(await status(bare, "/board/api/overview", { ...trusted, ...crossSite }), 403);
    t.is(await status(link, "/board", crossSite), 200);
    t.is(await status(link, "/swarm"), 404);
    t.is(await status(link, "/board/../bin/skein.js"), 404);
    t.is(await status(new URL(`http://${served.plain}`), "/board"), 403);
    t.regex(
      String((await send(link, "/board")).resume().headers["content-security-policy"]),
      /default-src 'none'; script-src 'self';/,
    );
    t.is(
      Math.round((Number.parseInt(link.searchParams.get("token")!) - Date.now()) / 3_600_000),
      12,
    );

    const stream = (await send(link, "/board/api/events")).resume();
    await machine.updateCluster(() => ({}), { managerJoinToken: true });
    t.is(await status(link, "/board"), 401);
    await until("the revoked stream ends", () => stream.destroyed);
  },
);

test.serial(
  "board: the tunnel forwards only the board, and an action runs only as previewed",
  async (t) => {
    const machine = await oneManager(t);
    const { socket, run } = await serve(t, machine, { boardWrite: true });
    const client = new EngineClient({ kind: "unix", path: socket, text: socket }, never);
    t.teardown(() => client.close());
    using tunnel = await openBoardTunnel(client, 0);
    const link = new URL(tunnel.url);

    t.regex((await run("board", "--link")).stderr, /start skeind with --board-listen/);
    t.is(await status(link, "/board"), 200);
    t.is(await status(new URL(link.origin), "/board/api/overview"), 401);
    for (const path of ["/swarm", "/board/../swarm", "/board/api/%2e%2e/%2e%2e/swarm"])
      t.is(await status(link, path), 404);
    const site = encodeURIComponent("*.shop.test/~api");
    t.is(await status(link, `/board/api/traffic/hour/${site}`), 200);
    for (const { method, path } of BOARD_ROUTES) {
      const body = method === "POST" ? {} : undefined;
      const { headers } = (await send(link, path.replace(/\{\w+\}/g, site), {}, body)).destroy();
      // Only the daemon sets this header.
      t.is("content-security-policy" in headers, path !== "/board/api/link", path);
    }
    const drain = { kind: "drain", id: machine.nodeId };
    for (const body of [
      [],
      { kind: "remove" },
      { kind: "scale", id: "x", replicas: -1 },
      drain,
      { ...drain, version: 999 },
    ]) {
      t.is(await status(link, "/board/api/run", {}, body), 400);
    }

    await run(
      "service",
      "create",
      "--detach",
      "--name=web",
      "--reserve-memory=9000G",
      "app",
      "true",
    );
    await until("top names the cause", async () =>
      /! web runs 0 of 1 replica\n.*m1 comes closest[^]*\nm1 +leader +ready/.test(
        (await run("top")).stdout,
      ),
    );
    const [task] = await machine.tasks();
    for (const action of [{ kind: "restart", id: task!.serviceId }, drain]) {
      const { version } = (await json(
        await send(link, "/board/api/plan", {}, action),
      )) as BoardPlan;
      t.is(await status(link, "/board/api/run", {}, { ...action, version }), 200);
      t.is(await status(link, "/board/api/run", {}, { ...action, version }), 400);
    }
    t.is((await machine.node(machine.nodeId))?.spec?.availability, NodeSpec_Availability.DRAIN);
    await until("the task is replaced", async () =>
      (await machine.tasks()).some(({ spec }) => spec?.forceUpdate === 1),
    );
  },
);

test.serial(
  "board: the stream, links, usage and the webhook survive the loss of the leader",
  async (t) => {
    const posts: string[] = [];
    const receiver = createServer(
      (request, response) =>
        void text(request).then((body) => response.end(String(posts.push(body)))),
    );
    await once(receiver.listen(0, "127.0.0.1"), "listening");
    t.teardown(() => receiver.close().closeAllConnections());
    const boardWebhook = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/hook`;
    const machines = await Machine.boot(t, 3);
    const [first, ...others] = machines as [Machine, ...Machine[]];
    await first.init();
    for (const machine of others) await machine.join(first, "manager");
    const boards = await Promise.all(
      machines.map((machine) => serve(t, machine, { boardListen, boardWebhook })),
    );
    const link = Object.assign(await boards[1]!.link(), {
      search: (await boards[0]!.link()).search,
    });
    let events = "";
    (await send(link, "/board/api/events")).on(
      "data",
      (chunk: Buffer) => (events += chunk.toString()),
    );

    await first.stop();
    await until("the new leader reports the quorum", () =>
      posts.some((body) => body.includes("cannot lose another manager")),
    );
    await boards[2]!.run("service", "create", "--detach", "--name=later", "--replicas=0", "app");
    await until("the stream has the new service", () => events.includes('"name":"later"'));
    await until("both managers have samples", () =>
      others.every(({ daemon, nodeId }) => daemon.member?.manager?.usage.disk(nodeId)),
    );
    t.is(events.split('"isReset"').length, 2);
  },
);

test("board link: expires, and cannot be extended", (t) => {
  const key = Buffer.from("key");
  const token = signToken(key, 1000);

  t.true(isValidToken(key, token, 999));
  t.false(isValidToken(key, token, 1000));
  for (const other of [
    "",
    "é",
    token.replace("1000", "9000"),
    signToken(Buffer.from("other"), 1000),
  ])
    t.false(isValidToken(key, other, 0));
});

test("skeind: invalid board options are rejected, without printing the webhook", async (t) => {
  for (const [option, message] of [
    ["--board-listen=8443", /must be host:port/],
    ["--board-listen=:8443", /requires TLS/],
    ["--board-webhook=chat/secret", /^(?!.*secret).*must be an http/],
  ] as const) {
    const command = daemonCommand("1", async () => {})
      .exitOverride()
      .configureOutput({ writeErr: () => {} });
    await t.throwsAsync(command.parseAsync([option], { from: "user" }), { message });
  }
});

test("board: all files together are under 200 KB compressed", (t) => {
  const sizes = readdirSync("build/board").flatMap((name) =>
    name.endsWith(".gz") ? statSync(`build/board/${name}`).size : [],
  );

  t.true(sizes.reduce((sum, size) => sum + size) < 200_000);
});
