import { rigTests } from "../rig/guard.ts";
import { HostsScene } from "./scene.ts";

const rigTest = await rigTests();

rigTest("node add, connect: on a terminal, docker follows only after a yes", async (t) => {
  await using scene = await HostsScene.up({ count: 1, isFresh: true });
  // The answer to the second question must not reach the first.
  const answers = "echo y; until grep -qs 'default?' screen; do sleep 0.2; done; echo n";

  await scene.sh(`(${answers}) | script -qefc 'skein node add root@h1' screen`);

  t.is(await scene.sh("docker context show"), "default");
  t.regex(await scene.sh("skein node ls"), /h1/);
  await scene.sh("echo y | script -qec 'skein connect root@h1' /dev/null");
  t.is(await scene.sh("docker context show"), "skein");
});
