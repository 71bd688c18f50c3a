// Load: busy
import { ProjectFolder } from "../projects/project-folder.ts";
import { send, type Target } from "../proxy/client.ts";
import { rigTests } from "../rig/guard.ts";
import { startRegistry } from "../rig/registry.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { APPLICATIONS, publishApplications } from "./applications.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";

const rigTest = await rigTests();

const [BLOG_PORT, ORDERS_PORT] = [8001, 8002];
const VOLUMES = ["shop_blog", "shop_db", "shop_queue"];

rigTest(
  "WordPress and a queue's application outlast each host, without their registry",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 4 }, { managers: 3, nodes: 3 });
    const scene = new StandbyScene(cluster);
    const outside = cluster.rig.host(4);
    const registry = await startRegistry(outside);
    await publishApplications(outside, registry);
    await scene.explain(t, async () => {
      const folder = await ProjectFolder.create(scene.manager, "shop", APPLICATIONS);
      await folder.write(".env", `REGISTRY=${registry}`);
      await folder.run("skein up");
      for (const name of VOLUMES) await scene.untilCopied(name);
      await installBlog(scene);
      await untilWorking(scene, Date.now());
      await cluster.rig.network.cut(outside.name);

      for (const daemon of cluster.daemons) {
        for (const name of VOLUMES) await scene.untilCopied(name);
        const format = '{{.Label "com.docker.swarm.service.name"}}';
        const services = (await daemon.host.docker("ps", "--format", format)).split("\n");
        const offMs = Date.now();
        await scene.switchOff(daemon);
        t.log(
          `without ${daemon.name} (${services.join(", ")}): ${await untilWorking(scene, offMs)}`,
        );
        for (const name of VOLUMES) t.not(await scene.home(name), daemon);
        await scene.switchOn(daemon);
      }
    });
  },
);

/** Returns "" after any failure. */
function ask(scene: StandbyScene, request: Partial<Target>): Promise<string> {
  const { address } = scene.manager.host;
  return send({ address, host: "blog.test", timeoutMs: 3000, ...request }).then(
    ({ status, text }) => (status === 200 ? text : ""),
    () => "",
  );
}

async function installBlog(scene: StandbyScene): Promise<void> {
  const form = {
    port: BLOG_PORT,
    path: "/wp-admin/install.php?step=2",
    headers: { "content-type": "application/x-www-form-urlencoded" },
    body: "weblog_title=Blog&user_name=anna&admin_email=anna@blog.test",
    timeoutMs: PATIENCE.withinMs,
  };
  const isInstalled = async (): Promise<boolean> =>
    /Success!|Already Installed/.test(await ask(scene, form));
  await until("WordPress is installed", isInstalled, PATIENCE);
}

/** Returns how long after `sinceMs` each part worked. An order's ID is its time. */
async function untilWorking(scene: StandbyScene, sinceMs: number): Promise<string> {
  const order = (): Promise<string> => ask(scene, { port: ORDERS_PORT, path: `/${Date.now()}` });
  const timed = async (what: string, works: () => Promise<boolean>): Promise<string> => {
    await until(`${what} work`, works, PATIENCE);
    return `${what} after ${Math.round((Date.now() - sinceMs) / 1000)} s`;
  };
  const orders = timed("orders", async () => (await order()) !== "");
  const times = await Promise.all([
    timed("posts", async () => (await ask(scene, { port: BLOG_PORT })).includes("Hello world!")),
    orders,
    orders.then(() => timed("jobs", async () => Number(await order()) >= sinceMs)),
  ]);
  return times.join(", ");
}
