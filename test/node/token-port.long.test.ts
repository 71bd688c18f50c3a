import { spawnSync, execFile } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import test, { type ExecutionContext } from "ava";
import { tokenClient } from "../../src/cli/client/token-agent.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { cachedNode, newestNode } from "../../tools/test/cached-node.ts";
import { reservePort } from "../support/addresses.ts";
import { scratchDirectory } from "../worker/engine/volumes/changing-tree.ts";
import { never, until } from "./machines.ts";
import { call, init, start, type Skeind } from "./skeind.ts";

interface Scene {
  readonly skeind: Skeind;
  readonly state: string;
  readonly port: number;
  readonly token: string;
  /** Returns all output of an admin's command. */
  readonly admin: (line: string) => Promise<string>;
  /** Returns all output of `node ls` with the token. */
  readonly listAt: (...ports: readonly number[]) => Promise<string>;
}

function output(line: string, env: object, program = "build/bin/skein.js"): Promise<string> {
  const options = { env: { ...process.env, ...env } };
  return new Promise((done) => {
    execFile(process.execPath, [program, ...line.split(" ")], options, (_, stdout, stderr) =>
      done(stdout + stderr),
    );
  });
}

function hostsOf(...ports: readonly number[]): string {
  return ports.map((port) => `tcp://127.0.0.1:${port}`).join();
}

async function openScene(
  t: ExecutionContext,
  flags: (port: number) => readonly string[] = () => [],
): Promise<Scene> {
  const state = await scratchDirectory(t);
  const port = await reservePort();
  const skeind = start(t, state, "", flags(port));
  await init(skeind);
  const admin = (line: string) => output(line, { SKEIN_HOST: `unix://${skeind.socket}` });
  let token = "";
  await until("the node has announced its features", async () => {
    token = /^skein_\S+/.exec(await admin("token create --stack shop ci"))?.[0] ?? "";
    return token !== "";
  });
  const listAt: Scene["listAt"] = (...ports) =>
    output("node ls", { SKEIN_HOST: hostsOf(...ports), SKEIN_TOKEN: token });
  return { skeind, state, port, token, admin, listAt };
}

function untilPort(port: number, state: "open" | "closed"): Promise<void> {
  return until(`port ${port} is ${state}`, async () => {
    const socket = connect(port, "127.0.0.1");
    const found = await once(socket, "connect").then(
      () => "open",
      () => "closed",
    );
    socket.destroy();
    return found === state;
  });
}

/** Accepts connections and never answers, like a daemon that hangs. */
async function occupy(t: ExecutionContext, port: number): Promise<Server> {
  const server = createServer((socket) => socket.on("error", () => undefined).resume());
  await once(server.listen(port, "127.0.0.1"), "listening");
  t.teardown(() => void server.close());
  return server;
}

test.serial("token port: is closed by default, and follows the setting", async (t) => {
  const { skeind, port, token, admin, listAt } = await openScene(t);
  t.regex(await listAt(port), /Nothing listens.*--token-port/);
  t.regex(await admin("token create --role viewer"), /swarm update --token-port 2376/);
  for (const value of ["443", "2377", "65536", "on"])
    t.regex(await admin(`swarm update --token-port ${value}`), /token-port.*1024 to 65535/s);

  await admin(`swarm update --token-port ${port}`);
  await untilPort(port, "open");
  t.regex(await listAt(port), /small/);
  t.regex(await admin("token create --role viewer"), RegExp(`SKEIN_HOST=tcp://[\\d.]+:${port}\n`));
  t.regex(await admin("swarm inspect --pretty"), RegExp(`Token port:\\s+${port}`));

  const client = tokenClient(hostsOf(port), token, { clock: realClock, interrupt: never });
  const events = await client.forward({ method: "GET", path: "/events" });
  const ended = new Promise((done) => events.on("error", done).resume());
  const other = await reservePort();
  await admin(`swarm update --token-port ${other}`);
  await Promise.all([untilPort(other, "open"), untilPort(port, "closed"), ended]);
  client.close();

  await admin("swarm update --label-rm skein.token-port");
  await untilPort(other, "closed");
  await admin(`swarm update --token-port ${port}`);
  await untilPort(port, "open");
  await call(skeind, "POST", "/swarm/leave?force=true");
  await untilPort(port, "closed");
});

test.serial(
  "token port: a taken one is reported until it is free, and survives a restart",
  async (t) => {
    const { skeind, state, port, admin, listAt } = await openScene(t);
    const program = await occupy(t, port);
    const isReported = async (): Promise<boolean> =>
      /small cannot open the port for tokens[^]*EADDRINUSE/.test(await admin("status"));

    await admin(`swarm update --token-port ${port}`);
    await until("status names the manager", isReported);
    program.close();
    await until("the problem has ended", async () => !(await isReported()));
    t.regex(await listAt(port), /small/);

    await admin(`service create -d --no-resolve-image --replicas 0 --name web -p ${port}:80 app`);
    t.regex(await admin("status"), /web publishes the port for tokens/);

    skeind.process.kill();
    t.is(await skeind.exitCode, 0);
    start(t, state);
    await until("the token works again", async () => (await listAt(port)).includes("small"));
  },
);

test.serial("token port: a listener of the host keeps its port and role", async (t) => {
  const flags = (port: number) => ["--host", `${hostsOf(port)},auth=token,role=viewer`];
  const { skeind, port, admin } = await openScene(t, flags);
  const [SKEIN_TOKEN] = (await admin("token create --role admin")).split("\n");

  for (const value of [port, "off"]) {
    await admin(`swarm update --token-port ${value}`);
    const answer = await output("token ls", { SKEIN_HOST: hostsOf(port), SKEIN_TOKEN });
    t.regex(answer, /a viewer cannot/);
  }
  t.notRegex(skeind.stderr, /cannot open the port/);
});

test.serial("several managers: a command skips those that refuse or hang", async (t) => {
  const { port, token, admin, listAt } = await openScene(t);
  const closed = await reservePort();
  const hung = await reservePort();
  await occupy(t, hung);
  await admin(`swarm update --token-port ${port}`);

  t.regex(await listAt(closed, hung, port), /small/);
  t.regex(
    await listAt(closed, hung),
    RegExp(`None of the managers.*\nNothing listens at .*:${closed}.*\n.*:${hung} does not answer`),
  );
  t.regex(await listAt(...Array.from({ length: 17 }, () => port)), /at most 16/);
  const list = (env: object) => output("node ls", { SKEIN_HOST: hostsOf(closed, port), ...env });
  t.regex(await list({}), /several addresses need a token/);
  t.regex(await list({ SKEIN_HOST: `${hostsOf(port)},`, SKEIN_TOKEN: token }), /an empty address/);
  await admin("token revoke ci");
  await until("the token is refused", async () => (await listAt(closed, port)).includes("revoked"));
});

test.serial("GET /skein/cli: the file runs alone, as CommonJS and as a module", async (t) => {
  const { skeind } = await openScene(t);
  const folder = await scratchDirectory(t);
  const program = join(folder, "skein");
  await writeFile(program, String((await call(skeind, "GET", "/skein/cli"))?.body));

  for (const type of ["commonjs", "module"]) {
    await writeFile(join(folder, "package.json"), JSON.stringify({ type }));
    t.regex(await output("node ls", { SKEIN_HOST: `unix://${skeind.socket}` }, program), /small/);
  }
  // Node.js would report the missing file itself.
  const { stderr } = spawnSync("sh", [program, "compose", "config", "--env-file", "missing"]);
  t.regex(String(stderr), /cannot read --env-file/);
});

test.serial("GET /skein/cli: the file deploys on Node.js 22, as CI runners have", async (t) => {
  const { skeind, port, token, admin } = await openScene(t);
  await admin(`swarm update --token-port ${port}`);
  await untilPort(port, "open");
  const cwd = await scratchDirectory(t);
  await writeFile(join(cwd, "skein"), String((await call(skeind, "GET", "/skein/cli"))?.body));
  const services = {
    web: { image: "registry.test/web", command: ["sleep", "600"], network_mode: "host" },
  };
  await writeFile(join(cwd, "compose.yaml"), JSON.stringify({ services }));
  const node = cachedNode(newestNode("22"));
  const skein = async (line: string, variables: object): Promise<string> => {
    const options = { cwd, env: { ...process.env, ...variables } };
    return (await promisify(execFile)(node, ["skein", ...line.split(" ")], options)).stdout;
  };
  // The process engine has only the host's network, which a deployer may not use.
  const asAdmin = { SKEIN_HOST: `unix://${skeind.socket}` };
  const asDeployer = { SKEIN_HOST: hostsOf(port), SKEIN_TOKEN: token };

  await skein("up -p shop --remove-orphans --wait", asAdmin);
  t.regex(await skein("service ls", asDeployer), /shop_web .* 1\/1/);
  await skein("down -p shop --volumes", asAdmin);
  t.notRegex(await skein("service ls", asDeployer), /shop_web/);
});
