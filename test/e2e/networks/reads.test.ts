import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import type { ExecutionContext } from "ava";
import { realClock } from "../../../src/system/real/clock.ts";
import { findListeners } from "../../../src/worker/network/check/listeners.ts";
import { HostKernel } from "../../../src/worker/network/kernel/host-kernel.ts";
import { realPrograms } from "../../../src/worker/network/kernel/programs.ts";
import { RuleMonitors } from "../../../src/worker/network/kernel/rule-monitors.ts";
import { run, until } from "../rig/shell.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();
const never = new AbortController().signal;
const programs = realPrograms(realClock);
const TABLE = "inet example";

/** Runs a script of Node.js in a new network namespace, and returns its pid once it has printed. */
async function inNamespace(t: ExecutionContext, script: string): Promise<number> {
  const child = spawn("unshare", ["--net", process.execPath, "-e", script]);
  t.teardown(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  return child.pid!;
}

rigTest(
  "RuleMonitors: unchanged rules are no longer listed, and each change is still noticed",
  async (t) => {
    const pid = await inNamespace(t, "console.log(); process.stdin.resume()");
    const monitors = new RuleMonitors(realClock);
    t.teardown(() => monitors.close());
    let programCount = 0;
    const kernel = new HostKernel((...args) => (programCount++, programs(...args)), monitors);
    const fingerprint = () => kernel.fingerprint({ pid }, TABLE, never);
    const untilRemembered = () =>
      until("no program runs", async () => {
        const before = programCount;
        await fingerprint();
        return programCount === before;
      });
    const inside = (...argv: string[]) => run(["nsenter", `--net=/proc/${pid}/ns/net`, ...argv]);
    const monitorPid = async (): Promise<number> =>
      Number(/ 12 +([1-9]\d*) /.exec(await inside("cat", "/proc/net/netlink"))?.[1] ?? "none");
    await kernel.runRules({ pid }, [`add table ${TABLE}`], never);
    const first = await fingerprint();
    await untilRemembered();
    t.is(await fingerprint(), first);

    await kernel.runRules({ pid }, [`add chain ${TABLE} own`], never);
    const second = await fingerprint();
    t.not(second, first);

    await untilRemembered();
    const kept = await monitorPid();
    await kernel.runRules({ pid }, [`add chain ${TABLE} later`], never);
    t.is(await monitorPid(), kept, "an own change keeps the monitor");

    await untilRemembered();
    await inside("nft", "flush", "ruleset");
    await until("the flush is noticed", async () => (await fingerprint()) === undefined);

    await untilRemembered();
    process.kill(await monitorPid(), "SIGKILL");
    await inside("nft", `add table ${TABLE}`);
    await until(
      "a change is noticed without a monitor",
      async () => (await fingerprint()) === first,
    );
  },
);

rigTest(
  "findListeners: reports a container's ports, and omits this process's and ended containers",
  async (t) => {
    const listen = 'require("net").createServer().listen(81, "0.0.0.0", () => console.log())';
    const pids = new Map([["web", await inNamespace(t, listen)]]);
    const own = createServer();
    await once(own.listen(0, "127.0.0.1"), "listening");
    t.teardown(() => void own.close());
    const hostPorts = [(own.address() as AddressInfo).port];

    const query = { hostPorts, containerIds: ["web", "ended"], subnets: [], ignoredDevices: [] };
    const found = await findListeners(programs, (id) => pids.get(id), query, never);

    t.deepEqual(
      found.map(({ subject, listeners }) => [subject, listeners]),
      [
        ["", []],
        ["web", [{ protocol: "tcp", address: "0.0.0.0", port: 81, program: "" }]],
      ],
    );
  },
);
