import type { ExecutionContext } from "ava";
import { rigTests } from "../rig/guard.ts";
import { DockerSwarm } from "./scene.ts";
import { SINGLES, TASK_COUNT, deployWorkload, logOf, updateState } from "./workload.ts";

const rigTest = await rigTests();

rigTest("takeover: five hosts with 40 tasks go there and back, and no request fails", async (t) => {
  const engines = ["local", "newer", "newest", "local", "newest"] as const;
  await using swarm = await DockerSwarm.up({ engines, managers: 3 });
  await goThereAndBack(t, swarm);
});

rigTest("takeover: the same with one manager, whose pilot the workers cannot reach", async (t) => {
  await using swarm = await DockerSwarm.up({ engines: ["newer", "local", "newest"], managers: 1 });
  const closePort = "chain out { type filter hook output priority 0; tcp dport 2381 drop; }";
  for (const worker of swarm.rig.hosts.slice(1))
    await worker.exec(["nft", `table inet site { ${closePort}; }`]);
  await goThereAndBack(t, swarm);
});

async function goThereAndBack(t: ExecutionContext, swarm: DockerSwarm): Promise<void> {
  await deployWorkload(swarm);
  const numbers = swarm.daemons.map((_, index) => index + 1);
  const logs = async (service: string): Promise<(readonly string[])[]> =>
    Promise.all(swarm.rig.hosts.map((host) => logOf(host, service)));
  const state = async (): Promise<unknown> => ({
    placement: await swarm.placement(TASK_COUNT),
    nodes: (await swarm.nodes()).map(({ ID, Spec, Description }) => [
      ID,
      Spec,
      Description.Hostname,
    ]),
    update: await updateState(swarm),
    job: await logs("job"),
  });
  const before = await state();
  let expected = ["start"];

  for (const [command, order] of [
    ["takeover", numbers],
    ["handback", numbers.toReversed()],
  ] as const) {
    const earlier = (await logs("client")).map(({ length }) => length);
    for (const number of order) {
      const startMs = performance.now();
      await swarm[command](number);
      t.log(`${command} of h${number}: ${Math.round((performance.now() - startMs) / 1000)} s`);
    }
    t.deepEqual(await swarm.explained(state), before, command);
    const requests = (await logs("client")).flatMap((lines, at) =>
      lines.slice(earlier[at]).map((line) => `h${at + 1} ${line}`),
    );
    const failed = requests.filter((line) => !line.endsWith(" ok"));
    t.log(`${command}: ${failed.length} of ${requests.length} requests failed`);
    if (failed.length > 0) t.log(`The logs are in ${await swarm.saveLogs()}`);
    t.deepEqual(failed, []);
    expected = [...expected, "stop", "start"];
    for (const service of SINGLES) {
      const written = (await logs(service)).filter(({ length }) => length > 0);
      t.deepEqual(written, [expected], service);
    }
  }
}
