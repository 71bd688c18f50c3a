import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import test from "ava";
import { HASH_LENGTH } from "../../src/system/real/cached-script.ts";
import { writeCodeCache } from "../../tools/release/code-cache.ts";
import { copyRuntimeFiles } from "../../tools/release/runtime-files.ts";
import { RecordedDaemon, type Routes } from "../cli/recorded-daemon.ts";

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

test("build/bin/skein.js: runs cached code, but not that of another bundle of the same length", (t) => {
  const root = mkdtempSync(join(tmpdir(), "skein-cache-"));
  t.teardown(() => rmSync(root, { recursive: true }));
  copyRuntimeFiles(root);
  writeCodeCache(root);
  const bundle = join(root, "build/bin/cli.js");
  const helpOf = (source: string): string => {
    writeFileSync(bundle, source);
    return String(
      execFileSync(process.execPath, [join(root, "build/bin/skein.js"), "up", "--help"]),
    );
  };
  const changed = readFileSync(bundle, "utf8").replaceAll("project", "proJect");

  t.notRegex(helpOf(changed), /proJect/);
  t.regex(helpOf(changed.slice(0, -HASH_LENGTH) + "0".repeat(HASH_LENGTH)), /proJect/);
});
