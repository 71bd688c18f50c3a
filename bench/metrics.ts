import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "../test/e2e/rig/shell.ts";
import { call, init, type Skeind } from "../test/node/skeind.ts";

const SERVICES = 200;
const TASKS = 20_000;
const SCRAPES = 200;

/** Measures the daemon's CPU time per scrape. The tasks stay pending, so no engine is needed. */
export async function benchMetrics(rounds: number): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), "skein-bench-"));
  const socket = join(folder, "api.sock");
  const flags = [
    "--engine",
    "process",
    "--state-dir",
    join(folder, "state"),
    "-H",
    `unix://${socket}`,
  ];
  const child = spawn(process.execPath, ["build/bin/skeind.js", ...flags], { stdio: "ignore" });
  const exitCode = once(child, "exit").then(() => child.exitCode);
  const skeind: Skeind = { process: child, socket, exitCode, stderr: "" };
  const scrape = async (): Promise<string> => String((await call(skeind, "GET", "/metrics"))?.body);
  const cpuMs = async (): Promise<number> =>
    1000 * Number(/^process_cpu_seconds_total (.*)/m.exec(await scrape())?.[1]);
  try {
    await init(skeind);
    for (let index = 0; index < SERVICES; index++) {
      await call(skeind, "POST", "/services/create", {
        Mode: { Replicated: { Replicas: TASKS / SERVICES } },
        TaskTemplate: {
          ContainerSpec: { Image: "none" },
          Placement: { Constraints: ["node.role==worker"] },
        },
      });
    }
    await until(
      "all tasks exist",
      async () => (await scrape()).includes(`"constraints"} ${TASKS}`),
      { withinMs: 120_000 },
    );
    const cpuMsPerScrape: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const startMs = await cpuMs();
      for (let count = 1; count < SCRAPES; count++) await scrape();
      cpuMsPerScrape.push(((await cpuMs()) - startMs) / SCRAPES);
    }
    return { tasks: TASKS, services: SERVICES, cpuMsPerScrape };
  } finally {
    child.kill();
    await exitCode;
    rmSync(folder, { recursive: true });
  }
}
