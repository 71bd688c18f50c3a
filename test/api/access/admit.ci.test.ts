import { once } from "node:events";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { request, type IncomingMessage } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import { boardRoutes } from "../../../src/api/board/board-routes.ts";
import { LocalEngine } from "../../../src/api/engine/local-engine.ts";
import { EventRing } from "../../../src/api/events/event-ring.ts";
import { KINDS, VERBS } from "../../../src/api/access/access.ts";
import { mutualTls } from "../../../src/api/http/tls.ts";
import { apiRoutes } from "../../../src/api/routes.ts";
import { ApiServer } from "../../../src/api/server.ts";
import { lazyBoard } from "../../../src/node/board/lazy-board.ts";
import { LoopbackRegistry } from "../../../src/features/images/node/registry.ts";
import { serveMetrics } from "../../../src/node/monitor/metrics-server.ts";
import { x509Certificates } from "../../../src/security/certificates.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { Machine, until } from "../../node/machines.ts";
import { reservePort } from "../../support/addresses.ts";
import { RecordingLog } from "../../support/recording-log.ts";
import { NAME, RemoteScene } from "../engine/remote/remote-scene.ts";
import { ApiScene } from "../support/api-scene.ts";
import { SoloNode } from "../support/solo-node.ts";
import { StandInEngine } from "../support/stand-in-engine.ts";
import { TestCa } from "../support/tls-files.ts";
import { withFeatures } from "../support/with-features.ts";
import { WaitFiles } from "../../../src/features/proxy/node/waits/wait-files.ts";
import { WaitingRoom } from "../../../src/features/proxy/node/waits/waiting-room.ts";
import { SOCKET_NAME } from "../../../src/features/proxy/core/waits/protocol.ts";

const CONTEXT = { clock: realClock, entropy: realEntropy, log: SILENT_LOG };
const UPGRADE = { Connection: "Upgrade", Upgrade: "tcp" };

function admitted(log: RecordingLog): readonly string[] {
  return log.take("admitted a request").map(({ caller, access }) => `${caller} ${access}`);
}

async function send(options: RequestOptions, body?: unknown): Promise<[number, string]> {
  const call = (options.protocol === "https:" ? httpsRequest : request)({
    agent: false,
    rejectUnauthorized: false,
    ...(body !== undefined && { method: "POST", headers: { "Content-Type": "application/json" } }),
    ...options,
  });
  const [response] = (await once(call.end(JSON.stringify(body)), "response")) as [IncomingMessage];
  return [response.statusCode!, await text(response)];
}

/** Serves a machine's API on a socket and over TLS, and its board on an address of its own. */
async function serve(t: ExecutionContext, { daemon, path }: Machine) {
  const log = new RecordingLog();
  const ca = await TestCa.create();
  const tls = await mutualTls(await ca.issue("server"));
  const context = { ...CONTEXT, log, certificates: x509Certificates(realClock) };
  const options = { boardListen: "127.0.0.1:0", boardWrite: true };
  const board = await lazyBoard({ ...context, daemon, options, tls });
  const socketPath = `${path}/api.sock`;
  const port = await reservePort();
  const hosts = [`unix://${socketPath}`, `tcp://127.0.0.1:${port}`];
  const api = await ApiServer.open(
    withFeatures({ ...context, node: daemon, board: board.serve }),
    hosts,
    tls,
  );
  t.teardown(async () => {
    board[Symbol.dispose]();
    ca[Symbol.dispose]();
    await api.close();
  });
  const { certificate, key } = await ca.issue("anna");
  const [, created] = await send({ socketPath, path: "/board/api/link" }, {});
  const link = new URL((JSON.parse(created) as { url: string }).url);
  const https = { protocol: "https:", host: "127.0.0.1" };
  return {
    log,
    local: { socketPath },
    anna: { ...https, port, cert: readFileSync(certificate), key: readFileSync(key) },
    board: { ...https, port: link.port },
    token: link.searchParams.get("token")!,
  };
}

test("access: every route declares it, and GET and HEAD only read", (t) => {
  const node = new SoloNode(CONTEXT);
  const engine = new LocalEngine("/nowhere.sock", realClock);
  const ring = new EventRing(node, realClock);
  const routes = [
    ...apiRoutes(withFeatures({ ...CONTEXT, node }), engine, ring),
    ...boardRoutes(CONTEXT as Parameters<typeof boardRoutes>[0]),
  ];
  ring.close();
  engine.close();

  const valid = VERBS.flatMap((verb) => KINDS.map((kind) => `${verb} ${kind}`));
  for (const { method, path, access } of routes) {
    t.true(valid.includes(access), `${method} ${path} declares no access`);
    if (method === "GET" || method === "HEAD") t.regex(access, /^read /, path);
    if (method === "DELETE") t.regex(access, /^delete /, path);
  }
  t.deepEqual(
    routes.filter((r) => r.method === "POST" && r.access.startsWith("read ")).map((r) => r.path),
    [
      "/networks/{id}/check",
      "/swarm/check-ports",
      "/skein/check-tag",
      "/swarm/check-stack",
      "/swarm/plan",
      "/swarm/review-stack",
      "/board/api/plan",
    ],
  );
});

test("admit: every HTTP server of the daemon is one that these tests cover", (t) => {
  const servers = readdirSync("src", { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts") && !/^(cli|commands)\//.test(path))
    .filter((path) =>
      /\bcreate(Secure)?Server\b[^;]*from "node:http[s2]?"/.test(
        readFileSync(`src/${path}`, "utf8"),
      ),
    );

  t.deepEqual(servers.sort(), [
    "api/access/token-server.ts", // In test/api/access/tokens.ci.test.ts.
    "api/board/board-server.ts",
    "api/engine/remote/container-server.ts",
    "api/server.ts",
    "features/images/node/registry.ts",
    "features/proxy/node/waits/wait-files.ts",
    "node/monitor/metrics-server.ts",
  ]);
});

test("admit: sees routes, engine requests, upgrades and unknown paths", async (t) => {
  await using engine = await StandInEngine.open("1.51", (_, socket) =>
    socket.end("HTTP/1.1 204 No Content\r\n\r\n"),
  );
  const log = new RecordingLog();
  await using scene = await ApiScene.open(engine.socket, log);

  for (const [method, path, access, headers = {}] of [
    ["GET", "/v1.44/services", "read service"],
    ["DELETE", "/secrets/x", "delete secret"],
    ["GET", "/swarm/unknown", "read engine"],
    ["GET", "/images/json?all=1", "read engine"],
    ["POST", "/v1.44/volumes/create", "create engine"],
    ["POST", "/containers/x/pause", "update container"],
    ["DELETE", "/containers/x", "delete container"],
    ["POST", "/containers/x/%65xec", "exec container"],
    ["POST", "/exec/x/start", "exec container", UPGRADE],
    ["GET", "/containers/x/attach/ws?stdin=1", "exec container", UPGRADE],
    ["POST", "/session", "update engine", UPGRADE],
  ] as const) {
    await send({ socketPath: scene.socket, method, path, headers });
    t.deepEqual(admitted(log), [`local:socket ${access}`], path);
  }
});

test("admit: sees the metrics port, whose clients are anonymous", async (t) => {
  const log = new RecordingLog();
  const server = await serveMetrics("127.0.0.1:0", {} as never, log);
  t.teardown(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;

  t.deepEqual(await send({ host: "127.0.0.1", port, path: "/livez" }), [200, "ok\n"]);
  t.deepEqual(admitted(log), ["anonymous:127.0.0.1 read metrics"]);
});

test("admit: sees the proxy's socket, which answers only questions about waits", async (t) => {
  const log = new RecordingLog();
  const directory = mkdtempSync(join(tmpdir(), "waits-"));
  const files = await WaitFiles.open(directory, new WaitingRoom(realClock), log);
  t.teardown(() => rmSync(directory, { recursive: true }));
  t.teardown(() => files.close());
  const socketPath = join(directory, SOCKET_NAME);

  t.deepEqual(await send({ socketPath, path: "/enter?service=web&age=0" }), [204, ""]);
  t.deepEqual(admitted(log), ["anonymous:proxy read service"]);
  t.deepEqual(await send({ socketPath, path: "/services" }), [400, ""]);
});

test("admit: sees a manager's request on the node of the container", async (t) => {
  await using scene = await RemoteScene.open();

  await scene.api.get(`/containers/${NAME}/top`);

  t.deepEqual(scene.workerLog.admitted, [`node:${scene.api.node.status().nodeId} read container`]);
});

test.serial("admit: sees the board behind the API and at its own address", async (t) => {
  const [machine] = (await Machine.boot(t, 1)) as [Machine];
  await machine.init();
  const { log, local, anna, board, token } = await serve(t, machine);
  const path = "/board/api/services/x";
  admitted(log);

  await send({ ...local, path });
  t.deepEqual(admitted(log), ["local:socket read board", "local:socket read service"]);
  await send({ ...anna, ...board, path });
  await send({ ...board, path: "/board/board.js" });
  t.is((await send({ ...board, path }))[0], 401);
  t.deepEqual(admitted(log), ["certificate:anna read service", "anonymous:127.0.0.1 read asset"]);
  await send({ ...board, path: `/board?token=${token}` });
  t.false(JSON.stringify(log.lines).includes(token));
  t.deepEqual(admitted(log), [`link:${Number.parseInt(token)} read page`]);
});

test.serial("caller: the leader logs it with each write, also through a follower", async (t) => {
  const [leader, follower] = (await Machine.boot(t, 2)) as [Machine, Machine];
  const leaderLog = new RecordingLog();
  await leader.stop();
  await leader.start(leaderLog);
  await leader.init();
  await follower.join(leader, "manager");
  await until("the follower is a manager", () => follower.daemon.status().controlAvailable);
  const writes = (): readonly string[] =>
    leaderLog.take("committed a write").map((each) => `${each.caller} ${each.peer} ${each.change}`);

  for (const machine of [leader, follower]) {
    const { local, anna, board, token } = await serve(t, machine);
    const { name: Name, nodeId } = machine;
    const TaskTemplate = { ContainerSpec: { Image: "app" } };
    const spec = { Name, TaskTemplate, Mode: { Replicated: { Replicas: 0 } } };
    const [, created] = await send({ ...anna, path: "/services/create" }, spec);
    const { ID: id } = JSON.parse(created) as { ID: string };
    await until("the service is replicated", async () => {
      const [status] = await send({ ...local, path: `/board/api/services/${id}` });
      return status === 200;
    });
    await until("the action runs", async () => {
      const restart = { kind: "restart", id, version: 0 };
      return (await send({ ...board, path: `/board/api/run?token=${token}` }, restart))[0] === 200;
    });
    await send({ ...local, method: "DELETE", path: `/services/${id}` });

    t.deepEqual(writes(), [
      `certificate:anna ${nodeId} create service ${id}`,
      `link:${Number.parseInt(token)} ${nodeId} update service ${id}`,
      `local:socket ${nodeId} remove service ${id}`,
    ]);
  }
  // Like an older follower, this call states no caller.
  await follower.updateCluster(() => ({}));
  t.regex(writes().join(), new RegExp(`^node:${follower.nodeId} undefined update cluster \\w+$`));
});

test("admit: the image store's port admits only a current token", async (t) => {
  const log = new RecordingLog();
  const port = await reservePort();
  const registry = new LoopbackRegistry(port, log);
  const answer: Parameters<typeof registry.grant>[0] = async ({ response }) => void response.end();
  const grant = await registry.grant(answer);
  const revoked = await registry.grant(answer);
  await revoked.revoke();
  const statusWith = async (login: string | undefined, method = "GET"): Promise<number> => {
    const { password = "" } = JSON.parse(Buffer.from(login ?? "e30=", "base64").toString()) as {
      password?: string;
    };
    const target = { host: "127.0.0.1", port, path: "/v2/web/manifests/1" };
    return (await send({ ...target, method, auth: `skein:${password}` }))[0];
  };

  t.deepEqual([await statusWith(undefined), await statusWith(revoked.auth)], [401, 401]);
  t.deepEqual([await statusWith(grant.auth), await statusWith(grant.auth, "PUT")], [200, 200]);
  t.deepEqual(admitted(log), ["local:127.0.0.1 read image", "local:127.0.0.1 create image"]);
  await grant.revoke();
  await t.throwsAsync(statusWith(grant.auth), { code: "ECONNREFUSED" });
});
