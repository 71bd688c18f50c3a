import { existsSync, writeFileSync } from "node:fs";
import test from "ava";
import { connect } from "../../../src/cli/client/connect.ts";
import type { Info } from "../../../src/cli/engine-api/system.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { until } from "../../node/machines.ts";
import { FailoverScene } from "./failover-scene.ts";

const WHO = "info -f {{.Swarm.NodeID}}";

test.serial("context: learns the managers, and uses another while its host is away", async (t) => {
  const scene = await FailoverScene.up(t, ["manager", "worker", "none"]);
  const [first, second, , outsider] = scene.machines;

  scene.description = "made by hand";
  t.like(await scene.skein(WHO), { code: 0, hosts: ["h1"] });
  t.false(existsSync(scene.paths.managers));
  scene.description = "Skein cluster";
  writeFileSync(scene.paths.managers, "{damaged");
  t.like(await scene.skein(WHO), { stdout: first!.nodeId, stderr: "", hosts: ["h1"] });
  t.deepEqual(scene.knownHosts(), ["ssh://ops@h2", "ssh://root@h1"]);

  scene.unplug(1);
  const moved = await scene.skein(WHO);
  t.like(moved, { code: 0, stdout: second!.nodeId, hosts: ["h1", "h2"] });
  t.regex(moved.stderr, /No route[^]*docker context update prod --docker host=ssh:..ops@h2\n$/);
  t.notRegex(moved.logins[0]!, /StrictHostKeyChecking/);
  t.regex(moved.logins[1]!, /StrictHostKeyChecking=yes -oBatchMode=yes .* -a -x -k .* -- h2$/);
  t.like(await scene.skein("leave --force"), { code: 1, hosts: ["h1"] });
  t.regex((await scene.skein("node ps")).stderr, /"self" would be ssh:..ops@h2.*name the node/);

  scene.route(1, "silent");
  t.like(await scene.skein(WHO, realClock), { code: 0, stdout: second!.nodeId });

  await outsider!.init();
  scene.route(1, "", 4);
  scene.route(2, "", 4);
  const foreign = await scene.skein("config create stray -");
  t.regex(foreign.stderr, /h1 belongs to another cluster\n.*h2 belongs to another cluster\n/);
  t.regex(foreign.stderr, /skein -H ssh:..ops@h2 [^]*skein node add --new prod/);
  t.like(await scene.direct(4, "config ls -q"), { code: 0, stdout: "" });

  scene.route(2);
  scene.route(1, "cut");
  t.like(await scene.skein("config create once -"), { code: 1, hosts: ["h1"] });
  t.is((await scene.direct(2, "config ls --format {{.Name}}")).stdout, "once");

  const client = await connect({}, scene.cli());
  t.teardown(() => client.close());
  await t.throwsAsync(client.post("/configs/create", { Name: "cut", Data: "YQ==" }));
  t.is((await client.get<Info>("/info")).Swarm?.NodeID, second!.nodeId);

  scene.route(1);
  t.like(await scene.skein(WHO), { stdout: first!.nodeId, stderr: "", hosts: ["h1"] });
});

test.serial("context: follows a promotion and the demotion of its own host", async (t) => {
  const scene = await FailoverScene.up(t, ["worker"]);
  const [first, second] = scene.machines.map(({ nodeId }) => nodeId);

  t.like(await scene.skein(`node promote ${second}`), { code: 0 });
  t.deepEqual(scene.knownHosts(), ["ssh://ops@h2", "ssh://root@h1"]);
  t.like(await scene.skein(`node demote ${first}`, realClock), { code: 0 });
  await until("the second is used", async () => (await scene.skein(WHO)).stdout === second);
  await until("the first is forgotten", async () => (await scene.skein(WHO)).hosts.length === 1);

  const outcome = await scene.skein(WHO);
  t.deepEqual(outcome.hosts, ["h2"]);
  t.regex(outcome.stderr, /^ssh:..root@h1 is no longer a manager\nUsing ssh:..ops@h2/);
});

test.serial("context: follows its host into a cluster that it creates", async (t) => {
  const scene = await FailoverScene.up(t, []);

  for (const line of ["node ls", "leave --force"]) t.like(await scene.skein(line), { code: 0 });
  t.regex((await scene.skein("node ls")).stderr, /not a swarm manager/);
  const { address } = scene.machines[0]!;
  const init = `init --listen-addr ${address} --advertise-addr ${address}`;
  t.like(await scene.skein(init), { code: 0 });
  t.like(await scene.skein("node ls"), { code: 0, stderr: "" });
});
