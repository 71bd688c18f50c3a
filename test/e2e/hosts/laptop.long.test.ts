// Load: busy
import { join } from "node:path";
import { archiveOf, tagOf } from "../projects/debian-images.ts";
import { rigTests } from "../rig/guard.ts";
import { startRegistry } from "../rig/registry.ts";
import { run } from "../rig/shell.ts";
import { installWithNpm, prepareLaptop, type Source } from "./npm-laptop.ts";
import { HostsScene } from "./scene.ts";

const rigTest = await rigTests();

const LIST_TASKS = "skein service ps --quiet --filter desired-state=running shop_web shop_redis";
const INSTALLED =
  "dpkg --verify skein; ls /usr/lib/skein/build/bin; /usr/lib/skein/restic/restic version";

/** Copies the example out of the npm package, with the rig's images under the name of an empty registry. */
async function copyExample(scene: HostsScene, prefix: string): Promise<void> {
  const registry = await startRegistry(scene.laptop);
  for (const image of ["python", "redis"] as const) {
    const [archive, tag] = [await archiveOf(image), tagOf(image)];
    for (const system of scene.systems) {
      const host = `unix://${system.path("/run/docker.sock")}`;
      await run(["docker", "--host", host, "load", "--input", archive]);
      await system.sh(`docker tag ${tag} ${registry}/${tag}`);
    }
  }
  await scene.sh(`cp ${join(prefix, "lib/node_modules/skein/deploy/example")}/* .
    sed -i 's|python:3-alpine|${registry}/${tagOf("python")}|; s|redis:7-alpine|${registry}/${tagOf("redis")}|; s|redis-server|& /etc/redis.conf|' Dockerfile compose.yaml`);
}

const RUNS: readonly (readonly [first: Source, next: Source])[] = [
  ["a packed file", "a git URL"],
  ["a git URL", "a packed file"],
];

for (const [step, [first, next]] of RUNS.entries()) {
  rigTest(
    `laptop without apt: skein from ${first} adds three hosts and deploys, and one from ${next} upgrades them`,
    async (t) => {
      t.timeout(3_600_000);
      const [older, newer] = [
        await installWithNpm(first, step),
        await installWithNpm(next, step + 1),
      ];
      await using scene = await HostsScene.up({ count: 3, isFresh: true });
      const sh = await prepareLaptop(scene);
      await sh(
        older,
        "for name in apt-get dpkg-deb xz gzip ar; do ! command -v $name || exit; done",
      );

      const added = await sh(older, "skein node add root@h1 root@h2 root@h3");
      t.log(added);
      t.regex(added, /Downloading restic[^]*Downloading Node[^]*3 nodes and 3 managers/);
      t.is(added.match(/Writing the package/g)?.length, 1);
      t.notRegex(added, /WARNING/);
      await copyExample(scene, older);
      await sh(older, "skein up");
      const visit = `busybox wget -qO- ${scene.rig.host(2).address}:8080`;
      t.regex(await scene.sh(visit), /^Visit 1 /);
      const tasks = await sh(older, LIST_TASKS);

      const upgraded = await sh(newer, "skein upgrade --yes");
      t.log(upgraded);
      t.regex(upgraded, /Writing the package[^]*3 nodes are up to date/);
      t.notRegex(upgraded, /Downloading/);
      t.is(await sh(newer, LIST_TASKS), tasks);
      t.regex(await scene.sh(visit), /^Visit 2 /);
      t.is((await sh(newer, "skein upgrade --plan")).match(/already runs/g)?.length, 3);
      const installed = await scene.systems[2]!.sh(INSTALLED);
      t.regex(installed, /^cli\.js\n[^]*restic 0\.18/);
      t.is(installed.match(/\.cache$/gm)?.length, 1);
    },
  );
}
