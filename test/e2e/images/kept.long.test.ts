import { useRestic } from "../rig/backup-programs.ts";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { imageArchive, importArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { RECENT_ENGINE } from "../rig/newer-engine.ts";
import { ACCOUNT, startRegistry } from "../rig/registry.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";
import { skeinIn, useContainerdStore, writeFolder } from "./support.ts";

const rigTest = await rigTests();

/** Returns a Compose service whose image only the registry has. */
async function publish(host: Host, image: string, avoided: string): Promise<object> {
  const local = "rig.invalid/new:1";
  await importArchive(host.socketPath, local, await imageArchive());
  await host.docker("tag", local, image);
  await host.docker("push", image);
  await host.docker("rmi", local, image);
  const placement = { constraints: [`node.hostname!=${avoided}`] };
  return { image, restart: "always", stop_signal: "SIGKILL", deploy: { placement } };
}

rigTest("kept images: private images stay in their stack, and return from a backup", async (t) => {
  await useRestic();
  const hosts = [{ engine: RECENT_ENGINE }, {}, { engine: RECENT_ENGINE }];
  await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 2 });
  const [manager, worker, spare] = [
    cluster.daemon(1),
    cluster.daemon(2),
    new Daemon(cluster.rig.host(3)),
  ];
  await Promise.all([manager.host, spare.host].map(useContainerdStore));
  const registry = await startRegistry(worker.host, { locked: true });
  for (const { host } of [manager, worker])
    await host.docker("login", "-u", ACCOUNT.user, "-p", ACCOUNT.password, registry);
  const up = async (name: string, services: object, ...flags: string[]): Promise<void> => {
    const folder = await writeFolder(manager.host, name, {
      "compose.yaml": JSON.stringify({ services }),
    });
    const { code, stderr } = await skeinIn(manager, folder, ["up", ...flags]);
    t.is(code, 0, stderr);
  };
  const untilListed = async (daemon: Daemon, pattern: RegExp): Promise<void> => {
    const list = (): Promise<string> => daemon.must("image", "ls", "--kept");
    await until(pattern.source, async () => pattern.test(await list()), PATIENCE).finally(
      async () => t.log(await list()),
    );
  };
  const web = await publish(worker.host, `${registry}/web:1`, "h2");
  const api = await publish(worker.host, `${registry}/api:1`, "h1");
  await importArchive(manager.host.socketPath, "rig.invalid/dns:1", await imageArchive());
  const dns = {
    image: "rig.invalid/dns:1",
    pull_policy: "never",
    restart: "no",
    command: "true",
    "x-skein": { run_on: "entry" },
  };
  await up("shop", { web, api, dns }, "--with-registry-auth");
  await untilListed(manager, /shop_api +kept.*shop_web +kept/s);

  // It runs where the engine has the image, but gets no copy for other nodes.
  const image = (await manager.must("image", "ls", "--kept", "-q")).split("\n").at(-1);
  await up("blog", { web: { ...web, image } });
  await untilListed(manager, /blog_web +failed: .*HTTP 401/);
  t.regex((await manager.skein("risks")).stdout, /blog_web may not get its image/);

  await worker.host.docker("system", "prune", "--all", "--force");
  const hasJobImage = async (): Promise<boolean> =>
    (await worker.host.docker("images")).includes("/dns");
  await until("the worker has the entry job's image", hasJobImage, PATIENCE);

  const root = dirname(manager.host.directory);
  const [store, key] = [join(root, "store"), join(root, "key")];
  await mkdir(store);
  await writeFile(key, await manager.must("backups", "enable", store, "--schedule=off"));
  await manager.must("backups", "run");
  for (const { host } of [manager, worker]) await host.crash();
  await spare.start();
  await spare.must(
    "restore",
    "--from",
    store,
    "--key-file",
    key,
    "--advertise-addr",
    spare.host.address,
  );
  for (const name of ["shop_web", "shop_api"]) await cluster.untilRunning(spare, name, 1);
  await untilListed(spare, /1\/1 +shop_api +kept/);
  t.regex(await spare.host.docker("ps"), /skein-kept.*skein-kept/s);
  t.deepEqual(await cluster.containersOn(spare, "blog_web"), []);
});
