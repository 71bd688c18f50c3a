// The real program in a shell, because only it has pipes and a terminal.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { testNeeding } from "../../../../support/requirements.ts";
import { SwarmFixture } from "../swarm-fixture.ts";

const SKEIN = resolve("build/bin/skein.js");
const COMPOSE = {
  name: "zz",
  services: { web: { image: "localhost:1/web", scale: 0, secrets: ["pw"] } },
  secrets: { pw: { environment: "PW" } },
};

/** Returns a function that runs a line, and types `answer` at a question. */
function shellOn(
  t: ExecutionContext,
  { scene }: SwarmFixture,
  compose: object = COMPOSE,
): (line: string, answer?: string) => Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), "skein-shell-"));
  t.teardown(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "compose.yaml"), JSON.stringify(compose));
  const env = { PATH: process.env["PATH"], SKEIN_HOST: `unix://${scene.socket}` };
  return async (line, answer = "") => {
    const child = spawn("bash", ["-c", `exec 2>&1; ${line.replaceAll("skein", SKEIN)}`], {
      cwd,
      env,
    });
    let output = "";
    child.stdout.on("data", (chunk: Buffer) => {
      output += chunk.toString();
      if (chunk.includes("[y/N]")) child.stdin.write(`${answer}\n`);
    });
    await once(child, "close");
    return `${output}exit ${child.exitCode}`;
  };
}

testNeeding(
  "Linux",
  "bash",
  "script",
)("up: a terminal asks, although the output is piped", async (t) => {
  await using swarm = await SwarmFixture.open();
  const sh = shellOn(t, swarm);
  await sh("PW=hunter2 skein up");
  const before = await swarm.objects();
  const piped = "PW= script -qec 'skein up 2>&1 | cat' /dev/null";

  t.regex(await sh(piped, "n"), /Deploy the empty values\? \[y\/N\][^]*Nothing was changed/);
  t.deepEqual(await swarm.objects(), before);
  t.regex(await sh(piped, "y"), /Creating secret/);
});

testNeeding("bash", "/dev/fd")("--env-file: a pipe keeps its variables", async (t) => {
  await using swarm = await SwarmFixture.open();
  const sh = shellOn(t, swarm, { ...COMPOSE, name: "${NAME:?}" });
  const flag = "--env-file <(echo NAME=zz; echo PW=hunter2)";

  t.regex(await sh(`skein up ${flag}`), /Creating secret zz_pw[^]*exit 0$/);
  t.regex(await sh(`skein down ${flag}`), /zz_web[^]*exit 0$/);
});
