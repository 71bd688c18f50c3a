import { join } from "node:path";
import { ProjectFolder } from "../projects/project-folder.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

/** Each service is busybox under the name of what it stands for. */
const IMAGES = ["web:2.14", "api:2.14", "worker:2.14", "postgres:17", "search:8"];
const COMPOSE = `x-server: &server { command: [httpd, -f, -h, /], stop_signal: KILL, restart: always }
services:
  web:
    <<: *server
    image: rig.invalid/web:2.14
    deploy: { replicas: 4 }
    x-skein: { route: shop.internal }
    expose: [80]
  api:
    <<: *server
    image: rig.invalid/api:2.14
    ports: ["8080:80"]
  worker:
    <<: *server
    image: rig.invalid/worker:2.14
    deploy: { replicas: 2 }
  search:
    <<: *server
    image: rig.invalid/search:8
    deploy: { replicas: 3, placement: { max_replicas_per_node: 1 } }
  db:
    <<: *server
    image: rig.invalid/postgres:17
    command: [sh, -c, "head -c 9000000 /dev/urandom > /data/rows; echo ready to accept connections >&2; exec sleep 99999"]
    volumes: ["data:/data"]
    stop_grace_period: 10s # earns an advice
    healthcheck: { test: [CMD, ls, /data/rows], interval: 5s }
    deploy: { placement: { constraints: [node.labels.db==true] } }
volumes:
  data:
`;

export const SHOP_SERVICES = ["web", "api", "worker", "search", "db"].map((key) => `shop_${key}`);

/** Three managers with the proxy, and a project whose database is on h3. Backups are off. */
export async function shopCluster(): Promise<Cluster> {
  await useRestic();
  return Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
}

export async function deployShop(cluster: Cluster): Promise<ProjectFolder> {
  const { hosts } = cluster.rig;
  const folder = await ProjectFolder.create(cluster.daemon(1), "shop");
  await importCaddy(hosts, "current");
  for (const image of IMAGES)
    await Promise.all(hosts.map((host) => host.docker("tag", IMAGE, `rig.invalid/${image}`)));
  await folder.write("compose.yaml", COMPOSE);
  await folder.run("skein node update --label-add db=true h3");
  await folder.run(`skein proxy enable --email ops@example.org --image ${CADDY_IMAGES.current}`);
  await folder.run("skein up");
  return folder;
}

/** The rig's hosts all see one directory, as they would a share. */
export async function backUpShop({ rig }: Cluster, folder: ProjectFolder): Promise<void> {
  await folder.run(`skein backup enable ${join(rig.host(1).directory, "backups")}`);
  await folder.run("skein backup run");
}

export async function switchOff({ rig }: Cluster, daemon: Daemon): Promise<void> {
  // Without the cut, the kernel would close the connections of the killed processes.
  await rig.network.cut(daemon.name);
  await daemon.host.crash();
  await daemon.kill();
}

export async function switchOn({ rig }: Cluster, daemon: Daemon): Promise<void> {
  await rig.network.heal(daemon.name);
  await daemon.host.startEngine();
  await daemon.start();
}
