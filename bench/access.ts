import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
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
import { alternate, summaryOf } from "./swarm/paired.ts";

const TASKS = Number(process.env["TASKS"] ?? 20_000);
const REPLICAS = 100;
/** Blocks of four requests per round. */
const [LIST_BLOCKS, CREATE_BLOCKS] = [20, 150];
const STACK = { "com.docker.stack.namespace": "shop" };

type Pair = readonly [base: RequestOptions, other: RequestOptions];
type Pairs = Readonly<Record<string, Pair>>;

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
    const cpuMs = (): number =>
      Number.parseInt(readFileSync(`/proc/${child.pid!}/schedstat`, "utf8"), 10) / 1e6;
    const compareAll = async (pairs: Pairs, blocks: number, work: typeof list): Promise<object> => {
      const results: Record<string, object> = {};
      for (const [name, pair] of Object.entries(pairs)) {
        const { wall, cpu } = await alternate(rounds * blocks, (side) => work(pair[side]), cpuMs);
        results[name] = { wall: summaryOf(wall), daemonCpu: summaryOf(cpu) };
      }
      return results;
    };
    // The control compares two admins, and so shows the noise.
    const writers: Pairs = {
      control: [admin, local("admin")],
      deployer: [admin, deployer],
      token: [certificate, token],
    };
    return {
      tasks: TASKS,
      list: await compareAll({ ...writers, viewer: [admin, viewer] }, LIST_BLOCKS, list),
      create: await compareAll(writers, CREATE_BLOCKS, create),
    };
  } finally {
    child.kill();
    await exitCode;
    rmSync(folder, { recursive: true });
  }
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
