import { rigTests } from "../rig/guard.ts";
import { DockerSwarm } from "./scene.ts";
import { SINGLES, TASK_COUNT, deployWorkload, logOf, updateState } from "./workload.ts";

const rigTest = await rigTests();

rigTest("takeover: five hosts with 40 tasks go there and back, and no request fails", async (t) => {
  const engines = ["local", "newer", "newest", "local", "newest"] as const;
  await using swarm = await DockerSwarm.up({ engines, managers: 3 });
  await deployWorkload(swarm);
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
    ["takeover", [1, 2, 3, 4, 5]],
    ["handback", [5, 4, 3, 2, 1]],
  ] as const) {
    const earlier = (await logs("client")).map(({ length }) => length);
    for (const number of order) {
      const startMs = performance.now();
      await swarm[command](number);
      t.log(`${command} of h${number}: ${Math.round((performance.now() - startMs) / 1000)} s`);
    }
    t.deepEqual(await state(), before, command);
    const requests = (await logs("client")).flatMap((lines, at) =>
      lines.slice(earlier[at]).map((line) => `h${at + 1} ${line}`),
    );
    const failed = requests.filter((line) => !line.endsWith(" ok"));
    t.log(`${command}: ${failed.length} of ${requests.length} requests failed`);
    t.deepEqual(failed, []);
    expected = [...expected, "stop", "start"];
    for (const service of SINGLES) {
      const written = (await logs(service)).filter(({ length }) => length > 0);
      t.deepEqual(written, [expected], service);
    }
  }
});
