import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { counterProject } from "../standby/counter.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES } from "./shop.ts";

const rigTest = await rigTests();

const IN_DATABASE = "skein compose exec -T db";

rigTest("retirement: a database and an unused volume outlast two running hosts", async (t) => {
  await using scene = await HostsScene.up({ count: 3 });
  const sh = async (script: string): Promise<string> => {
    const output = await scene.sh(`exec 2>&1; ${script}`);
    t.log(output);
    return output;
  };
  const deploy = async (standby?: string): Promise<string> => {
    await writeFile(
      join(scene.folder, "compose.yaml"),
      counterProject(standby, "node.labels.db==yes"),
    );
    return sh("skein up");
  };
  const lastRow = async (): Promise<number> =>
    Number(await scene.sh(`${IN_DATABASE} tail -n 1 /data/log`));
  await scene.addLoopDevices();
  await scene.sh("skein node add root@h1; skein node update --label-add db=yes h1");
  await deploy();
  await scene.sh(`${IN_DATABASE} sh -c 'echo first > /data/mark'
    echo kept > note; tar -cf note.tar note; skein volume import -i note.tar archive`);

  // The only manager is also the context's host.
  const replace = "skein node replace --move-volumes --yes h1 root@h2";
  t.log(await scene.interrupt(replace, "Stopping shop_db"));
  t.regex(await sh(replace), /Node left the swarm.*Removed h1/s);
  t.is(await scene.sh(`${LIST_NODES} -f role=manager 2>&1`), "h2 Ready Active");

  await scene.sh("skein node add root@h3; skein node update --role manager --label-add db=yes h3");
  await scene.sh("skein node demote h2");
  t.regex((await scene.attempt("skein drain h2")).stdout, /shop_db would stop/);
  t.regex(await deploy("auto"), /would fail over to h3 after 23 s/);
  const hasPoint = async (): Promise<boolean> =>
    /\d\d:\d\d/.test(await scene.sh("skein volume history shop_data"));
  await until("the first point", hasPoint, { withinMs: 120_000, everyMs: 2000 });
  await sh("skein volume restore --yes --at 0s shop_data shop_more");
  const before = await lastRow();

  t.regex(
    await sh("skein node rm --move-volumes --yes h2"),
    /out of the pool.*Moved shop_data\.replaced.*Removed h2/s,
  );

  t.is(await scene.sh(LIST_NODES), "h3 Ready Active");
  t.true((await lastRow()) > before);
  t.is(await scene.sh(`${IN_DATABASE} awk 'FNR != $0' /data/log /data/mark`), "first");
  t.is(await scene.sh("skein volume export archive | tar -xO ./note"), "kept");
  // It was the standby in the end, so it has no superseded copy.
  t.notRegex(await scene.systems[1]!.sh("docker volume ls -q"), /^shop_data$/m);
});
