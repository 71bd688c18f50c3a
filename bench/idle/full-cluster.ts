import { s3Storage } from "../../test/e2e/backups/storage.ts";
import { ProjectFolder } from "../../test/e2e/projects/project-folder.ts";
import type { Host } from "../../test/e2e/rig/host.ts";
import { until } from "../../test/e2e/rig/shell.ts";
import { Cluster } from "../../test/e2e/skein/cluster.ts";
import type { Installation } from "../../test/e2e/skein/daemon.ts";
import { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { Projects } from "../many/projects.ts";

const MANAGERS = 3;
const WEBHOOK_PORT = 8099;
const WEBHOOK = `require("http").createServer((_, response) => response.end()).listen(${WEBHOOK_PORT})`;
/** Gives the standby, the history and the kept logs a little work, as a quiet database does. */
const DATABASE = "httpd -p 80; while :; do date | tee -a /data/log; sleep 10; done";

const VOLUME = "shop_data";

/** Three managers, and a host without an engine for the backups and the alerts. */
export function upManagers(installation: Installation): Promise<Cluster> {
  return Cluster.up(
    { hosts: [...Array.from({ length: MANAGERS }, () => ({})), { engine: "none" }] },
    { managers: MANAGERS, nodes: MANAGERS, installation },
  );
}

/** Turns on the proxy, kept logs, alerts and backups, for a site with a standby and history. */
export async function turnEverythingOn(cluster: Cluster): Promise<void> {
  const manager = cluster.daemon(1);
  const outside = cluster.rig.host(MANAGERS + 1);
  const webhook = await serveWebhook(outside);
  const storage = await s3Storage(outside);
  const projects = await Projects.on(cluster);
  await manager.must("swarm", "update", "--keep-logs", "7d");
  const folder = await ProjectFolder.create(manager, "shop");
  await folder.write("compose.yaml", composeFile(projects.image));
  // The first manager leads. With the home there too, the followers of two clusters do the same work.
  await setFollowers(cluster, "pause");
  await folder.run("skein up -d db");
  await setFollowers(cluster, "active");
  await folder.run("skein up -d");
  await new StandbyScene(cluster).untilCopied(VOLUME);
  await projects.untilRoutes(1);
  await until(
    "the webhook accepts a post",
    async () => (await manager.skein("swarm", "alerts", "set", webhook)).code === 0,
  );
  await manager.must("backups", "enable", ...storage.args);
  await folder.run("skein backups run");
}

async function setFollowers(cluster: Cluster, availability: string): Promise<void> {
  for (const { name } of cluster.daemons.slice(1))
    await cluster.daemon(1).must("node", "update", "--availability", availability, name);
}

/** The server ends with its host. */
async function serveWebhook(host: Host): Promise<string> {
  await host.spawn([process.execPath, "-e", WEBHOOK], { stdio: "ignore" });
  return `http://${host.address}:${WEBHOOK_PORT}/`;
}

function composeFile(image: string): string {
  const service = { image, init: true, restart: "always" };
  return JSON.stringify({
    "x-skein": { history: "7d" },
    services: {
      web: {
        ...service,
        command: ["sh", "-c", "echo shop > /tmp/index.html; exec httpd -f -p 80 -h /tmp"],
        deploy: { replicas: 2 },
        "x-skein": { route: "shop.internal:80" },
      },
      db: {
        ...service,
        command: ["sh", "-c", DATABASE],
        volumes: ["data:/data"],
        "x-skein": { standby: "auto" },
      },
    },
    volumes: { data: {} },
  });
}
