// Load: busy
import { rigTests } from "../rig/guard.ts";
import { installFromArchive, prepareLaptop } from "./npm-laptop.ts";
import { HostsScene } from "./scene.ts";

const rigTest = await rigTests();

rigTest("upgrade: between two source archives without .git, it upgrades every node", async (t) => {
  const [older, newer] = [await installFromArchive(0), await installFromArchive(1)];
  await using scene = await HostsScene.up({ count: 2, isFresh: true });
  const sh = await prepareLaptop(scene);
  /** Returns the builds of the laptop's command, and of each host's running daemon. */
  const builds = async (prefix: string): Promise<readonly string[]> => {
    const script = "for host in h1 h2; do skein -H ssh://root@$host version; done";
    const found = (await sh(prefix, script)).match(/src[\da-f]{12}/g) ?? [];
    t.true(found.length >= 4);
    return [...new Set(found)];
  };
  await sh(older, "skein node add root@h1 root@h2");
  const [first] = await builds(older);
  const [second, ...running] = await builds(newer);
  t.deepEqual(running, [first]);

  t.regex(await sh(newer, "skein upgrade --yes"), /2 nodes are up to date/);

  t.deepEqual(await builds(newer), [second]);
  t.is((await sh(newer, "skein upgrade --plan")).match(/already runs/g)?.length, 2);
});
