import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { shortTmpdir } from "../../test/support/environment.ts";
import { removeWithProcesses } from "../../test/support/leftovers.ts";
import { FileResults, type AvaEvent, type FileResult } from "./file-results.ts";
import type { StepOutcome } from "./kept-results.ts";
import type { Report } from "./report.ts";
import type { Step } from "./step.ts";

export interface Runtime {
  /** Path of Node.js. */
  readonly node: string;
  readonly env: Readonly<Record<string, string>>;
}

const EVENTS_FD = 3;

/** Runs a step and adds its results to the report. Removes the files and processes that it leaves. */
export async function runStep(
  step: Step,
  report: Report,
  { node, env }: Runtime = { node: process.execPath, env: {} },
  signal?: AbortSignal,
): Promise<StepOutcome> {
  const startMs = performance.now();
  const [program = "", ...args] = step.command;
  const directory = mkdtempSync(join(shortTmpdir("skein-XXXXXX"), "skein-"));
  // Like /tmp: some tests run programs as another user.
  chmodSync(directory, 0o1777);
  const child = spawn(node, [`node_modules/.bin/${program}`, ...args], {
    stdio: ["ignore", "pipe", "pipe", "pipe"],
    env: { ...process.env, ...env, TMPDIR: directory, AVA_EVENTS_FD: String(EVENTS_FD) },
  });
  // On SIGINT, ava names the unfinished tests and ends its workers.
  const interrupt = (): boolean => child.kill("SIGINT");
  signal?.addEventListener("abort", interrupt);
  // Before "close", which a leftover process delays while it keeps the output open.
  child.once("exit", () => {
    signal?.removeEventListener("abort", interrupt);
    try {
      removeWithProcesses(directory);
    } catch (error) {
      // An interrupted test may have left a mount.
      console.error(`Cannot remove ${directory}: ${String(error)}`);
    }
  });
  const linesOf = (descriptor: number, onLine: (line: string) => void): void => {
    createInterface(child.stdio[descriptor] as Readable).on("line", onLine);
  };
  const output: string[] = [];
  for (const descriptor of [1, 2]) linesOf(descriptor, (line) => output.push(line));
  const results = new FileResults({ isSerial: step.kind !== "unit" });
  const files: FileResult[] = [];
  const reportFiles = (testFile?: string): void => {
    for (const result of results.take(testFile)) {
      files.push(result);
      report.addFile(result);
    }
  };
  linesOf(EVENTS_FD, (line) => {
    const event = JSON.parse(line) as AvaEvent;
    results.read(event, performance.now());
    if (event.type === "worker-finished") reportFiles(event.testFile);
  });

  const [code] = (await once(child, "close")) as [number | null];
  reportFiles();
  const ms = performance.now() - startMs;
  const passed = code === 0;
  const hasFailedTests = files.some(({ counts }) => counts.failed > 0);
  report.addStep(step, { passed, hasFailedTests, output, ms });
  return { passed, files, output };
}
