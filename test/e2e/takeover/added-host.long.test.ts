import { HostsScene } from "../hosts/scene.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();

rigTest("handback: turns off the live-restore that node add has set", async (t) => {
  await using scene = await HostsScene.up({ count: 1, isFresh: true });
  const host = scene.systems[0]!;
  const engine = "docker info --format '{{.LiveRestoreEnabled}} {{.Swarm.LocalNodeState}}'";
  await scene.sh("skein node add --encrypt=false root@h1");

  t.regex(await host.sh("skein handback --plan"), /turns off the engine's live-restore/);
  t.regex(await host.sh(engine), /^true /);
  t.log(await host.sh("skein handback host --yes"));

  t.is(await host.sh(`systemctl stop skeind; systemctl restart docker; ${engine}`), "false active");
});
