import test from "ava";
import type { DiskCheck, HostChecks } from "../../../src/node/checks/check.ts";
import { runChecks } from "../../../src/node/checks/run-checks.ts";
import { timeoutError } from "../../../src/system/async/deadline.ts";
import { SymptomReporter } from "../../../src/worker/agent/symptom-reporter.ts";
import { Simulation } from "../../simulator/simulation.ts";

const hang = (): Promise<void> => new Promise(() => undefined);
const fail = (code: string) => (): Promise<void> =>
  Promise.reject(Object.assign(new Error(code), { code }));
const pass = (): Promise<void> => Promise.resolve();

function disk(write: DiskCheck["write"], more: Partial<DiskCheck> = {}): Partial<HostChecks> {
  return { disks: () => [{ subject: "/data", isPool: false, write, ...more }] };
}

function check(host: Partial<HostChecks>) {
  const [sim, symptoms, stop] = [new Simulation(1), new SymptomReporter(), new AbortController()];
  const checks = { disks: () => [], engine: pass, runtime: pass, forwards: () => true, ...host };
  const ended = runChecks({ clock: sim.process("n1").clock, checks, symptoms }, stop.signal);
  return {
    after: async (seconds: number): Promise<string> => {
      await sim.advance(seconds * 1000);
      return symptoms.current.map(({ kind }) => kind).join();
    },
    stop: (): Promise<void> => {
      stop.abort();
      return sim.finish(ended);
    },
  };
}

let count = 0;

const CASES: readonly (readonly [string, Partial<HostChecks>, kind: string, seconds: number])[] = [
  ["a disk that completes nothing", disk(hang, { progress: () => "7" }), "diskHangs", 15],
  ["a saturated disk", disk(hang, { progress: () => String(count++) }), "diskHangs", 305],
  ["a slow disk without counters", disk(hang, { progress: () => undefined }), "diskHangs", 65],
  ["a read-only disk", disk(fail("EROFS")), "diskReadOnly", 6],
  ["a disk without inodes", disk(fail("ENOSPC")), "diskNoInodes", 6],
  ["a failed pool", disk(fail("EIO"), { isPool: true }), "poolFails", 6],
  ["a lack of descriptors", disk(fail("EMFILE")), "", 30],
  ["a hung engine", { engine: hang }, "engineHangs", 17],
  ["a hung containerd", { runtime: hang }, "runtimeHangs", 17],
  ["a missing containerd", { runtime: fail("unavailable") }, "runtimeHangs", 20],
  [
    "a stopped engine",
    { engine: fail("ENOENT"), forwards: () => false, rulesFailure: () => "x" },
    "",
    30,
  ],
  ["no forwarding", { forwards: () => false }, "noForwarding", 5],
  ["a refused rule", { rulesFailure: () => "nft: not permitted" }, "rulesFail", 15],
  ["a lack of processes", { rulesFailure: () => "spawn ip EAGAIN" }, "cannotFork", 15],
  ["a reached limit of processes", { canFork: () => false }, "cannotFork", 15],
  ["a slow program", { rulesFailure: () => timeoutError(10_000).message }, "", 30],
];

for (const [title, host, kind, seconds] of CASES)
  test.serial(`checks: ${title} gives ${kind || "no symptom"} after ${seconds} s`, async (t) => {
    const { after, stop } = check(host);
    t.is(await after(seconds - 0.5), "");
    t.is(await after(1), kind);
    await stop();
  });

test.serial(
  "checks: a hung write is not repeated, blocks no other check, and ends its symptom",
  async (t) => {
    const writes: (() => void)[] = [];
    const { after, stop } = check({
      ...disk(() => new Promise((resolve) => writes.push(resolve))),
      engine: hang,
    });
    t.is(await after(100), "diskHangs,engineHangs");
    t.is(writes.length, 1);
    writes[0]!();
    t.is(await after(1), "engineHangs");
    await stop();
  },
);
