import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { DockerSwarm } from "./scene.ts";

const rigTest = await rigTests();

/** The lines that the command prints after a step that changed something. */
const STEP =
  /^(Started|Labelled|Made|Holding|Removed|The engine has|skeind has|Released|Checked|Asked)/;

/** Kills the command after the first step that `isChosen` accepts. Returns false if it finished instead. */
async function killAtStep(
  swarm: DockerSwarm,
  daemon: Daemon,
  command: string,
  isChosen: (step: string) => boolean,
): Promise<boolean> {
  const child = await daemon.host.spawn([...daemon.installation.skein, command, "host", "--yes"], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { SKEIN_HOST: `unix://${daemon.socket}` },
  });
  const exited = once(child, "exit");
  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stdout! })) {
    lines.push(line);
    if (!STEP.test(line) || !isChosen(line)) continue;
    child.kill("SIGKILL");
    await exited;
    return true;
  }
  await exited;
  if (child.exitCode === 0) return false;
  throw new Error(
    `${command} of ${daemon.name}:\n${lines.join("\n")}\nThe logs are in ${await swarm.saveLogs()}`,
  );
}

async function twoHosts(): Promise<DockerSwarm> {
  const swarm = await DockerSwarm.up({ engines: ["local", "local"], managers: 1 });
  const create = ["service", "create", "-d", "--no-resolve-image", "--restart-condition", "none"];
  const idle = ["sh", "-c", "trap exit TERM; sleep 100000 & wait"];
  await swarm.cli(...create, "--name", "idle", "--replicas", "4", IMAGE, ...idle);
  return swarm;
}

async function stateOf(swarm: DockerSwarm): Promise<unknown> {
  return [await swarm.placement(4), (await swarm.nodes()).map(({ ID, Spec }) => [ID, Spec])];
}

// The first host's skeind runs the pilot, and after it the leader.
for (const victim of ["the command", "the command, the pilot and the leader"]) {
  rigTest(`takeover: with ${victim} killed at each step, a new run finishes`, async (t) => {
    await using swarm = await twoHosts();
    const before = await stateOf(swarm);
    for (const [command, order] of [
      ["takeover", [1, 2]],
      ["handback", [2, 1]],
    ] as const) {
      for (const number of order) {
        const seen = new Set<string>();
        const isNew = (step: string): boolean => seen.size < seen.add(step).size;
        while (await killAtStep(swarm, swarm.daemon(number), command, isNew)) {
          if (victim === "the command") continue;
          await swarm.daemon(1).kill();
          await swarm.daemon(1).start();
        }
        await swarm[command](number);
        t.log(`${command} of h${number}: ${seen.size} kills`);
      }
      t.deepEqual(await stateOf(swarm), before, command);
    }
  });
}

rigTest("takeover: handback ends a trial, and undoes a half-finished switch", async (t) => {
  await using swarm = await twoHosts();
  const first = swarm.daemon(1);
  const before = await stateOf(swarm);
  const containers = await first.host.docker("ps", "-q");
  await first.must("takeover", "--yes");
  await first.must("handback", "--yes");
  t.deepEqual([await stateOf(swarm), await first.host.docker("ps", "-q")], [before, containers]);

  for (const last of ["Holding the node", "The engine has left the swarm"]) {
    // After an earlier kill, the daemon could finish this step without a command to print it.
    t.true(await killAtStep(swarm, first, "takeover", (step) => step === last), last);
    await first.must("handback", "--yes");
    t.deepEqual(await stateOf(swarm), before, last);
  }
});

rigTest(
  "takeover: a worker that last heard from a restarted pilot finds the manager",
  async (t) => {
    await using swarm = await twoHosts();
    const [first, worker] = [swarm.daemon(1), swarm.rig.host(2)];
    const before = await stateOf(swarm);
    const id = (await worker.docker("info", "-f", "{{.Swarm.NodeID}}")).trim();
    const sessionCount = async (): Promise<number> =>
      (await readFile(first.logFile, "utf8")).split(new RegExp(`${id}.*node registered`)).length;
    t.true(
      await killAtStep(swarm, first, "takeover", (step) => step.startsWith("Removed the engine")),
    );
    /** Restarts skeind, and waits for the worker's next session. The stored state may be stale. */
    const restart = async (): Promise<void> => {
      await first.kill();
      const count = await sessionCount();
      await first.start();
      await until("the worker registers", async () => (await sessionCount()) > count, {
        withinMs: 60_000,
      });
    };
    // By its second session, the worker has read the managers of the first.
    await restart();
    await restart();
    const closePort =
      "chain out { type filter hook output priority 0; tcp dport 2381 reject with tcp reset; }; chain in { type filter hook input priority 0; tcp sport 2381 tcp flags & rst == 0 drop; }";
    await worker.exec(["nft", `table inet site { ${closePort}; }`]);

    await swarm.takeover(1);

    await restart();
    t.deepEqual(await stateOf(swarm), before);
  },
);
