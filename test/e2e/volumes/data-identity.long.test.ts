import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

rigTest(
  "explain: names a full disk, a missing disk, a new volume and a blocked network",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 1 }, { managers: 1, nodes: 1 });
    const node = cluster.daemon(1);
    const { host } = node;
    const cwd = join(host.directory, "shop");
    const shell = (script: string): Promise<string> => host.exec(["sh", "-ec", script], { cwd });
    const untilExplained = async (service: string, pattern: RegExp): Promise<string> => {
      let text = "";
      const isExplained = async (): Promise<boolean> =>
        pattern.test((text = await node.must("explain", service)));
      await until(`explain prints ${pattern.source}`, isExplained, {
        withinMs: 60_000,
        everyMs: 1000,
      }).finally(() => pattern.test(text) || t.log(text));
      return text;
    };
    const image = (await node.must("image", "push", IMAGE)).split("\n").at(-1)!;
    const db = {
      image,
      init: true,
      command: ["sh", "-c", "touch /files/row; exec sleep 1000"],
      volumes: [`${cwd}/mount/db:/files`, "data:/data"],
    };
    await mkdir(cwd);
    await writeFile(
      join(cwd, "compose.yaml"),
      JSON.stringify({ services: { db }, volumes: { data: {} } }),
    );
    await shell(
      "mkdir disk mount; mount -t tmpfs -o size=1m tmpfs disk; mkdir disk/db; mount --bind disk mount",
    );
    await node.must("up", "-f", join(cwd, "compose.yaml"));
    await node.must("network", "create", "--driver", "overlay", "taken");
    await host.docker("network", "create", "taken");
    await node.must(
      "service",
      "create",
      "--detach",
      "--no-resolve-image",
      "--name",
      "web",
      "--network",
      "taken",
      "--init",
      image,
      "sleep",
      "1000",
    );

    await shell("head -c 1000000 /dev/zero > disk/ballast");
    await untilExplained("shop_db", /The disk of .* on h1 is full/);
    await shell("rm disk/ballast");
    await untilExplained("web", /is preparing .*waiting for network taken: .*already exists/);
    await host.docker("network", "rm", "taken");
    await cluster.untilRunning(node, "web", 1);

    await host.crash();
    await shell("umount mount");
    await host.startEngine();
    await node.start();
    await untilExplained("shop_db", /has vanished from h1/);
    await shell("mkdir mount/db");
    await untilExplained("shop_db", /on h1 was created again/);
    t.is(await shell("ls mount/db"), "");

    await shell(
      "docker rm -f $(docker ps -aqf volume=shop_data); docker volume rm shop_data; docker volume create shop_data; mount --bind disk mount",
    );
    const advice = await untilExplained("shop_db", /volume shop_data on h1 was created again/);
    t.deepEqual(await cluster.containersOn(node, "shop_db"), []);
    await node.must(.../volume choose shop_data \w+/.exec(advice)![0].split(" "));
    await cluster.untilRunning(node, "shop_db", 1);
  },
);
