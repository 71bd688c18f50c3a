import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { archiveOf, importImages, tagOf } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { PATIENCE, StandbyScene } from "../standby/scene.ts";

const rigTest = await rigTests();

/** Source: Docker's plugin configuration, version 1. */
const PLUGIN = {
  description: "Debian's rclone",
  documentation: "",
  entrypoint: ["/usr/bin/rclone", "serve", "docker", "--base-dir", "/mnt", "--no-spec"],
  env: [
    { name: "PATH", value: "/usr/bin:/bin" },
    { name: "HOME", value: "/data" },
  ],
  interface: { socket: "rclone.sock", types: ["docker.volumedriver/1.0"] },
  linux: { capabilities: ["CAP_SYS_ADMIN"], devices: [{ path: "/dev/fuse" }] },
  network: { type: "host" },
  propagatedMount: "/mnt",
};

async function installPlugin(host: Host): Promise<void> {
  const folder = join(host.directory, "plugin");
  await mkdir(join(folder, "rootfs"), { recursive: true });
  const unpack = 'tar -xOf "$0" layer.tar | tar -x -C rootfs';
  await run(["sh", "-ec", unpack, await archiveOf("rclone")], { cwd: folder });
  await writeFile(join(folder, "config.json"), JSON.stringify(PLUGIN));
  await host.docker("plugin", "create", "rclone", folder);
  await host.docker("plugin", "enable", "rclone");
}

rigTest(
  "volume plugin: a task waits for it, and finds its data on another host after a power cut",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
    const scene = new StandbyScene(cluster, 1);
    const [manager, first, second] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
    await importImages([manager.host], ["rclone"]);
    const address = `${manager.host.address}:8090`;
    const serve = ["serve", "webdav", "/data", "--addr", address];
    await manager.host.docker("run", "--detach", "--network", "host", tagOf("rclone"), ...serve);
    const folder = await ProjectFolder.create(manager, "shop");
    const db = { image: IMAGE, pull_policy: "never", restart: "always", volumes: ["files:/files"] };
    const options = { type: "webdav", "webdav-url": `http://${address}`, "allow-other": "true" };
    const volumes = { files: { driver: "rclone", driver_opts: options } };
    await folder.write("compose.yaml", JSON.stringify({ services: { db }, volumes }));

    await scene.explain(t, async () => {
      await folder.run("skein stack deploy --detach --resolve-image never -c compose.yaml early");
      const waits = async (): Promise<boolean> =>
        (await scene.skein("service ps --no-trunc early_db")).includes("missing plugin on 3 nodes");
      await until("the task waits for the plugin", waits, PATIENCE);
      t.regex((await manager.skein("explain", "early_db")).stdout, /rclone/);
      await installPlugin(first.host);
      await cluster.untilRunning(manager, "early_db", 1);
      await folder.run("skein stack rm early");

      await folder.run("skein up");
      const [container = ""] = await cluster.containersOn(first, "shop_db");
      await first.host.docker("exec", container, "sh", "-c", "echo kept >/files/order");
      await until(
        "the server has the file",
        async () => (await fetch(`http://${address}/order`)).ok,
      );
      await installPlugin(second.host);
      await scene.switchOff(first);

      let moved: string | undefined;
      const hasMoved = async (): Promise<boolean> =>
        ([moved] = await cluster.containersOn(second, "shop_db")).length > 0;
      await until("the task runs on the other host", hasMoved, PATIENCE);
      t.is(await second.host.docker("exec", moved!, "cat", "/files/order"), "kept");
    });
  },
);
