import test from "ava";
import { connect } from "../../../../../src/cli/client/connect.ts";
import { readPathCluster } from "../../../../../src/features/compose/cli/project/path-cluster.ts";
import { FailoverScene } from "../../../../cli/client/failover-scene.ts";

test.serial("up: a substitute manager does not become the host of a directory", async (t) => {
  const scene = await FailoverScene.up(t, ["manager"]);
  const [first, second] = scene.machines.map(({ nodeId }) => nodeId);
  const up = (mount: string, flag: string) => {
    scene.files = { "/compose.yaml": `services: {db: {image: db, volumes: ["${mount}"]}}` };
    return scene.skein(`up -p shop ${flag}`);
  };
  await scene.skein("node ls");
  scene.unplug(1);

  for (const mount of ["/srv/pgdata:/data", "./absent:/data"]) {
    for (const flag of ["--plan", "--yes"]) {
      const { code, stderr } = await up(mount, flag);
      t.is(code, 1);
      t.regex(stderr, /of db may have data on ssh:..root@h1.*skein -H ssh:..root@h1/);
    }
  }
  t.notRegex((await scene.direct(2, `node inspect ${second}`)).stdout, /skein\.path\./);
  t.notRegex((await up("/etc/localtime:/etc/localtime", "--plan")).stderr, /may have data/);

  const client = await connect({}, scene.cli());
  t.teardown(() => client.close());
  t.is((await readPathCluster(client)).ownId, first!);
});
