import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { counterProject } from "../standby/counter.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES } from "./shop.ts";

const rigTest = await rigTests();

const VOLUME = "skein volume ls | grep shop_data";

function untilPrinted(scene: HostsScene, script: string, pattern: RegExp): Promise<void> {
  const matches = async (): Promise<boolean> => pattern.test((await scene.attempt(script)).stdout);
  return until(`${script} prints ${pattern.source}`, matches, { withinMs: 240_000, everyMs: 2000 });
}

rigTest(
  "node replace: refuses a connected host, keeps a drain, and waits for a failover",
  async (t) => {
    await using scene = await HostsScene.up({ count: 5 });
    await scene.addLoopDevices();
    await writeFile(
      join(scene.folder, "compose.yaml"),
      counterProject("auto", "node.role==manager"),
    );
    await scene.sh(`skein node add root@h1 root@h2 root@h3
    skein node update --availability drain h3; skein node update --availability pause h1
    skein up; skein node update --availability active h1`);

    await scene.systems[2]!.sh("systemctl mask --now docker.socket docker.service");
    await untilPrinted(scene, LIST_NODES, /h3 Down/);
    const replaceVoter = "skein node replace --yes h3 root@h4";
    t.regex((await scene.attempt(replaceVoter)).stderr, /h3 is connected, not lost/);
    t.notRegex((await scene.attempt("skein top; skein risks")).stdout, /node replace/);

    await scene.rig.network.cut("h3");
    await untilPrinted(scene, "skein top", /skein node replace h3 root@HOST/);
    await scene.interrupt(replaceVoter, "Checking the network");
    t.log(await scene.sh(replaceVoter));

    await untilPrinted(scene, VOLUME, /h2 .*h1 \(1?\d s\w* old\)/);
    await scene.rig.network.cut("h2");
    await untilPrinted(scene, LIST_NODES, /h2 Down/);
    const output = await scene.sh("skein node replace --yes h2 root@h5");
    t.log(output);

    t.regex(output, /^Wait until shop_data has failed over to h1$/m);
    t.is(
      await scene.sh(`${LIST_NODES} -f role=manager`),
      "h1 Ready Active\nh4 Ready Drain\nh5 Ready Active",
    );
    await untilPrinted(scene, "skein compose exec -T db sed -n 100p /data/log", /^100$/m);
  },
);
