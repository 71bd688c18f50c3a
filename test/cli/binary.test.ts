import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import test from "ava";
import { RecordedDaemon, type Routes } from "./recorded-daemon.ts";

interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the CLI as a child process with the real clock. */
async function run(
  args: readonly string[],
  routes: Routes,
  onRequest?: () => "interrupt",
): Promise<ProcessResult> {
  await using daemon = await new RecordedDaemon(routes).listen();
  const child = spawn(process.execPath, ["build/bin/skein.js", ...args], {
    env: { ...process.env, SKEIN_HOST: daemon.host },
    stdio: ["ignore", "pipe", "pipe"],
  });
  daemon.onRequest = () => {
    if (onRequest?.() === "interrupt") child.kill("SIGINT");
  };
  const [stdout, stderr, code] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    new Promise<number | null>((resolve) => child.on("exit", resolve)),
  ]);
  return { code, stdout, stderr };
}

test("build/bin/skein.js: prints its output and exits with the command's exit code", async (t) => {
  const routes = { "GET /services": { json: [] } };
  const ls = await run(["service", "ls"], routes);
  const wrong = await run(["service", "lss"], {});

  t.deepEqual(ls, {
    code: 0,
    stdout: "ID        NAME      MODE      REPLICAS   IMAGE     PORTS\n",
    stderr: "",
  });
  t.is(wrong.code, 1);
  t.regex(wrong.stderr, /Did you mean 'skein service ls'/);
});

test("build/bin/skein.js: SIGINT aborts a hanging request and exits with 130", async (t) => {
  const { code } = await run(
    ["service", "ls"],
    { "GET /services": { silent: true } },
    () => "interrupt",
  );

  t.is(code, 130);
});

test("build/bin/skein.js: follows the logs of many services without a warning", async (t) => {
  const TaskTemplate = { ContainerSpec: { TTY: true } };
  const Labels = { "com.docker.stack.namespace": "shop" };
  const services = Array.from({ length: 20 }, (_, index) => ({
    ID: `s${index}`,
    Spec: { Name: `shop_s${index}`, Labels, TaskTemplate },
  }));
  const routes: Record<string, Routes[string]> = { "GET /services": { json: services } };
  for (const service of services) {
    routes[`GET /services/${service.ID}`] = { json: service };
    routes[`GET /services/${service.ID}/logs`] = { text: "." };
  }

  const result = await run(["compose", "-p", "shop", "logs", "-f"], routes);

  t.deepEqual(result, { code: 0, stdout: ".".repeat(20), stderr: "" });
});
