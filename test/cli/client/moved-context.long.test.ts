import test from "ava";
import { realClock } from "../../../src/system/real/clock.ts";
import { until } from "../../node/machines.ts";
import { FailoverScene } from "./failover-scene.ts";

test("context: docker follows a lost host's substitute, and leave never does", async (t) => {
  const scene = await FailoverScene.up(t, ["manager"]);
  const stderr = async (): Promise<string> => (await scene.skein("node ls")).stderr;
  scene.storeContext();
  t.is(await stderr(), "");

  scene.unplug(1);
  t.regex(await stderr(), /No route[^]*\nUsing ssh:..ops@h2, also for docker\n$/);
  t.is(scene.dockerHost(), "ssh://ops@h2");
  t.is(await stderr(), "");
  t.like(await scene.skein("leave --force"), { code: 1, hosts: ["h1"] });
  t.regex((await scene.skein("node ps")).stderr, /"self" would be/);

  scene.route(1);
  t.is(await stderr(), "Using ssh://root@h1 again, also for docker\n");
  t.is(scene.dockerHost(), "ssh://root@h1");

  scene.unplug(1);
  t.like(await scene.skein(`node demote ${scene.machines[0]!.nodeId}`, realClock), { code: 0 });
  await until("h2 is the context's host", async () => (await scene.skein("node ps")).code === 0);
  t.like(await scene.skein("node ls"), { code: 0, stderr: "", hosts: ["h2"] });
  t.like(await scene.skein("leave --force"), { code: 1, hosts: ["h1"] });
});

test("context: docker stays with a demoted host that answers", async (t) => {
  const scene = await FailoverScene.up(t, ["manager"]);
  scene.storeContext();

  await scene.skein(`node demote ${scene.machines[0]!.nodeId}`, realClock);
  await until("h2 is used", async () => (await scene.skein("node ls")).stderr.includes("Using"));

  t.is(scene.dockerHost(), "ssh://root@h1");
});
