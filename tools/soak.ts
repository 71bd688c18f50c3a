/**
 * Repeatedly kills managers with SIGKILL while clients write. Then verifies that no acknowledged
 * write was lost, that every manager recovered, and that all stores are equal. Uses real daemons on
 * separate loopback addresses, with tasks as plain processes.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command, InvalidArgumentError } from "commander";
import { Prng } from "../src/base/prng.ts";
import { until } from "./quickstart/cluster.ts";
import { killMarked, startDaemon } from "./quickstart/daemons.ts";
import { skeinOutput } from "./quickstart/show.ts";
import { call, read } from "./soak/api.ts";
import { runKiller, type Fleet, type KillStats } from "./soak/killer.ts";
import { Ledger } from "./soak/ledger.ts";
import { readStores } from "./soak/stores.ts";
import { readService, runWriter, type Load } from "./soak/writers.ts";

const options = new Command("soak")
  .description("Kill managers under load and check that all recover without losing writes.")
  .option("--minutes <n>", "duration", positive, 10)
  .option("--managers <n>", "number of managers", positive, 3)
  .option("--kill-every <seconds>", "average interval between kills", positive, 4)
  .option("--writers <n>", "clients, each with one request at a time", positive, 8)
  .option("--seed <n>", "seed for the kill schedule", positive, Date.now() % 1_000_000)
  .parse()
  .opts<{
    readonly minutes: number;
    readonly managers: number;
    readonly killEvery: number;
    readonly writers: number;
    readonly seed: number;
  }>();

interface TaskSummary {
  readonly Status: { readonly State: string };
}
interface NodeSummary {
  readonly Status: { readonly State: string };
  readonly ManagerStatus?: { readonly Reachability: string };
}

const NAMES_PER_WRITER = 25;
const REPLICAS = 6;
const TASKS = "running";
const QUIET_MS = 3000;

const home = mkdtempSync(join(tmpdir(), "skein-soak-"));
const mark = `SKEIN_SOAK=${home}`;
const names = Array.from({ length: options.managers }, (_, index) => `manager${index + 1}`);
const fleet: Fleet = {
  home,
  names,
  addressOf: (name) => `127.78.0.${names.indexOf(name) + 1}`,
  options: ["--engine", "process"],
  alive: new Map(),
};
const ledger = new Ledger();
const violations: string[] = [];
const prng = new Prng(options.seed);
const random = (): number => prng.unit();
const kills: KillStats = { count: 0, slowestStartMs: 0 };
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => {
    cleanUp({ keepFiles: false });
    process.exit(130);
  });
}

try {
  print(`seed ${options.seed}, ${options.managers} managers, in ${home}`);
  await formCluster();
  await soak();
  await settle();
  await compareStores();
} catch (error) {
  violations.push(error instanceof Error ? error.message : String(error));
}
for (const violation of violations) console.error(`VIOLATION ${violation}`);
if (violations.length > 0) print(`the daemons' logs and disks: ${home}`);
cleanUp({ keepFiles: violations.length > 0 });
console.log(
  JSON.stringify({
    soak: "kill -9 of managers under load",
    ...options,
    kills: kills.count,
    slowestReturnMs: Math.round(kills.slowestStartMs),
    acknowledged: ledger.acknowledgedCount,
    unknown: ledger.unknownCount,
    violations: violations.length,
  }),
);
process.exitCode = violations.length > 0 ? 1 : 0;

async function formCluster(): Promise<void> {
  for (const name of names) {
    const address = fleet.addressOf(name);
    fleet.alive.set(name, await startDaemon(home, name, address, fleet.options));
    const addressFlags = ["--advertise-addr", address, "--listen-addr", `${address}:2377`];
    const first = fleet.addressOf("manager1");
    const token =
      (await skeinOutput(socketOf("manager1"), ["join-token", "-q", "manager"]))?.trim() ?? "";
    const command = name === "manager1" ? ["init"] : ["join", "--token", token, `${first}:2377`];
    if (
      (await skeinOutput(socketOf(name), [
        command[0] ?? "",
        ...addressFlags,
        ...command.slice(1),
      ])) === undefined
    ) {
      throw new Error(`${name} could not ${command[0] ?? ""}`);
    }
  }
  const spec = {
    Name: TASKS,
    Mode: { Replicated: { Replicas: REPLICAS } },
    TaskTemplate: {
      ContainerSpec: { Image: "none", Command: ["sleep", "1000000"], Env: [mark] },
    },
  };
  const answer = await call(socketOf("manager1"), "POST", "/services/create", spec);
  if (answer.status !== 201) throw new Error(`service not created: ${answer.text}`);
}

async function soak(): Promise<void> {
  const ending = new AbortController();
  const { signal } = ending;
  const load: Load = {
    ledger,
    randomSocket: () => socketOf([...fleet.alive.keys()][prng.below(fleet.alive.size || 1)]),
    violation: (message) => violations.push(message),
  };
  const writers = Array.from({ length: options.writers }, (_, writer) =>
    runWriter(load, namesOf(writer), random, signal),
  );
  const killing = runKiller(fleet, kills, { everyMs: options.killEvery * 1000, random }, signal);
  const from = performance.now();
  const progress = setInterval(() => {
    const seconds = Math.round((performance.now() - from) / 1000);
    print(
      `${seconds} s: ${kills.count} killed, ${ledger.acknowledgedCount} writes acknowledged, ` +
        `${ledger.unknownCount} with unknown outcome, ${violations.length} violations`,
    );
  }, 10_000);
  const end = new Promise<void>((resolve) => setTimeout(resolve, options.minutes * 60_000));
  try {
    await Promise.race([end, killing, ...writers]);
  } finally {
    clearInterval(progress);
    ending.abort();
  }
  await Promise.all([killing, ...writers]);
}

/** Waits for the cluster to recover, then checks each manager's API against the ledger. */
async function settle(): Promise<void> {
  print("no more kills: waiting until every manager is ready");
  for (const name of names) {
    await until(`${name} sees every manager ready and reachable`, () => allManagersReady(name));
  }
  await until("every task runs", async () => {
    const filters = encodeURIComponent(
      JSON.stringify({ service: { [TASKS]: true }, "desired-state": { running: true } }),
    );
    const path = `/tasks?filters=${filters}`;
    const tasks = (await read<readonly TaskSummary[]>(socketOf("manager1"), path)) ?? [];
    const running = tasks.filter(({ Status }) => Status.State === "running");
    return (running.length === REPLICAS && tasks.length === REPLICAS) || undefined;
  });
  for (const name of ledger.names()) {
    for (const manager of names) {
      const { value } = await until(`${manager} returns ${name}`, () =>
        readService(socketOf(manager), name),
      );
      const problem = ledger.check(name, value.value);
      if (problem !== undefined) violations.push(`${manager}: ${problem}`);
    }
  }
}

async function allManagersReady(name: string): Promise<true | undefined> {
  const nodes = (await read<readonly NodeSummary[]>(socketOf(name), "/nodes")) ?? [];
  const healthy = nodes.filter(
    ({ Status, ManagerStatus }) =>
      Status.State === "ready" && ManagerStatus?.Reachability === "reachable",
  );
  return (healthy.length === names.length && nodes.length === names.length) || undefined;
}

async function compareStores(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, QUIET_MS));
  const exits = [...fleet.alive.values()].map(
    ({ process: child }) =>
      new Promise<void>((resolve) => {
        child.once("exit", () => resolve());
        child.kill("SIGKILL");
      }),
  );
  await Promise.all(exits);
  const states = await readStores(names.map((name) => join(home, name, "state")));
  for (const [at, { index, digest, values }] of states.entries()) {
    const name = names[at] ?? "";
    print(`${name}: entry ${index}, ${values.size} services of the load, state ${digest}`);
    if (digest !== states[0]?.digest) violations.push(`${name}'s store differs from manager1's`);
    for (const key of ledger.names()) {
      const problem = ledger.check(key, values.get(key) ?? "absent");
      if (problem !== undefined) violations.push(`on ${name}'s disk: ${problem}`);
    }
  }
}

function cleanUp({ keepFiles }: { readonly keepFiles: boolean }): void {
  for (const { process: child } of fleet.alive.values()) child.kill("SIGKILL");
  killMarked(mark);
  if (!keepFiles) rmSync(home, { recursive: true, force: true });
}

function namesOf(writer: number): readonly string[] {
  return Array.from({ length: NAMES_PER_WRITER }, (_, index) => `load-${writer}-${index}`);
}

function socketOf(name = "manager1"): string {
  return join(home, name, "skein.sock");
}

function print(text: string): void {
  console.log(`▸ ${text}`);
}

function positive(text: string): number {
  const value = Number(text);
  if (value > 0) return value;
  throw new InvalidArgumentError("It must be a number above 0.");
}
