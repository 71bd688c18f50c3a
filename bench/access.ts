import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, request, type IncomingMessage, type RequestOptions } from "node:http";
import { Agent as TlsAgent } from "node:https";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { FEATURES } from "../src/model/node/features.ts";
import { TestCa } from "../test/api/support/tls-files.ts";
import { until } from "../test/e2e/rig/shell.ts";
import { call, init, type Skeind } from "../test/node/skeind.ts";
import { reservePort } from "../test/support/addresses.ts";
import { exactMedian } from "./swarm/statistics.ts";

const TASKS = Number(process.env["TASKS"] ?? 20_000);
const REPLICAS = 100;
const LISTS_PER_ROUND = 4;
const CREATES_PER_ROUND = 100;
const STACK = { "com.docker.stack.namespace": "shop" };

type Clients = Readonly<Record<string, RequestOptions>>;

/**
 * Compares each role with an admin on the same transport, in alternating order. The tasks stay
 * pending, so no engine is needed.
 */
export async function benchAccess(rounds: number): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), "skein-bench-"));
  using ca = await TestCa.create();
  const server = await ca.issue("server");
  const [socket, certificatePort, tokenPort] = [
    `${folder}/admin`,
    await reservePort(),
    await reservePort(),
  ];
  const hosts = [
    ...[`unix://${socket}`, `unix://${folder}/viewer,role=viewer`],
    `unix://${folder}/deployer,role=deployer,stack=shop`,
    ...[`tcp://127.0.0.1:${certificatePort}`, `tcp://127.0.0.1:${tokenPort},auth=token`],
  ];
  const flags = [
    ...["--engine", "process", "--state-dir", `${folder}/state`, "--tlsverify"],
    ...["--tlscacert", server.ca, "--tlscert", server.certificate, "--tlskey", server.key],
    ...hosts.flatMap((host) => ["-H", host]),
  ];
  const child = spawn(process.execPath, ["build/bin/skeind.js", ...flags], { stdio: "ignore" });
  const exitCode = once(child, "exit").then(() => child.exitCode);
  const skeind: Skeind = { process: child, socket, exitCode, stderr: "" };
  try {
    await init(skeind);
    // Tokens are gated until the manager has announced its features.
    await until("the node has described itself", async () =>
      JSON.stringify(await call(skeind, "GET", "/nodes")).includes(FEATURES.tokens.label),
    );
    const local = (role: string): RequestOptions => ({
      socketPath: `${folder}/${role}`,
      agent: new Agent({ keepAlive: true }),
    });
    const [admin, deployer, viewer] = [local("admin"), local("deployer"), local("viewer")];
    const [root, cert, key] = await Promise.all(
      [server.ca, server.certificate, server.key].map((file) => readFile(file)),
    );
    const certificate = overTls(certificatePort, { ca: root, cert, key });
    const token = await tokenClient(skeind, tokenPort);
    let created = 0;
    const create = (client: RequestOptions, replicas = 0): Promise<void> =>
      send(client, "POST", "/services/create", specOf(`shop_${created++}`, replicas));
    for (let count = 0; count < TASKS; count += REPLICAS) await create(admin, REPLICAS);
    const metrics = async (): Promise<string> =>
      String((await call(skeind, "GET", "/metrics"))?.body);
    await until(
      "all tasks exist",
      async () => (await metrics()).includes(`"constraints"} ${TASKS}`),
      { withinMs: 120_000 },
    );
    const list = (client: RequestOptions): Promise<void> => send(client, "GET", "/tasks");
    const [lists, creates] = [rounds * LISTS_PER_ROUND, rounds * CREATES_PER_ROUND];
    return {
      tasks: TASKS,
      list: [
        await compare({ admin, viewer, deployer }, lists, list),
        await compare({ certificate, token }, lists, list),
      ],
      create: [await compare({ certificate, token }, creates, create)],
    };
  } finally {
    child.kill();
    await exitCode;
    rmSync(folder, { recursive: true });
  }
}

/** Returns each client's median time, and the median of its ratios to the first client. */
async function compare(
  clients: Clients,
  count: number,
  work: (client: RequestOptions) => Promise<void>,
): Promise<unknown> {
  const runs = Object.entries(clients).map(([name, client]) => ({
    name,
    client,
    ms: [] as number[],
  }));
  for (const { client } of runs) await work(client); // Fills caches and opens the connection.
  for (let index = 0; index < count; index++) {
    for (const { client, ms } of index % 2 === 0 ? runs : runs.toReversed()) {
      const startMs = performance.now();
      await work(client);
      ms.push(performance.now() - startMs);
    }
  }
  return runs.map(({ name, ms }) => {
    const ratio = exactMedian(ms.map((each, index) => each / runs[0]!.ms[index]!));
    return {
      name,
      medianMs: Number(exactMedian(ms).toFixed(2)),
      addedPercent: Number((100 * (ratio - 1)).toFixed(1)),
    };
  });
}

function specOf(name: string, replicas: number): object {
  return {
    Name: name,
    Labels: STACK,
    Mode: { Replicated: { Replicas: replicas } },
    TaskTemplate: {
      ContainerSpec: { Image: "none", Env: ["A=1"], Labels: STACK },
      Placement: { Constraints: ["node.role==worker"] },
    },
  };
}

function overTls(port: number, tls: object): RequestOptions {
  return {
    protocol: "https:",
    host: "127.0.0.1",
    port,
    agent: new TlsAgent({ keepAlive: true, ...tls }),
  };
}

async function tokenClient(skeind: Skeind, port: number): Promise<RequestOptions> {
  const post = async (path: string, body: object): Promise<Record<string, string>> =>
    (await call(skeind, "POST", path, body))?.body as Record<string, string>;
  const { Token = "", message } = await post("/skein/tokens", {
    Role: "admin",
    LifetimeSeconds: 3600,
  });
  if (message !== undefined) throw new Error(message);
  const { Certificate: ca } = await post("/skein/tokens/ca", {});
  return { ...overTls(port, { ca }), headers: { Authorization: `Bearer ${Token}` } };
}

async function send(
  client: RequestOptions,
  method: string,
  path: string,
  body?: object,
): Promise<void> {
  const sent = request({ ...client, method, path }).setHeader("Content-Type", "application/json");
  const [response] = (await once(sent.end(JSON.stringify(body)), "response")) as [IncomingMessage];
  await finished(response.resume());
  if (response.statusCode! >= 400) throw new Error(`${method} ${path}: ${response.statusCode!}`);
}
