import type { WriteTx } from "../../src/manager/store/store.ts";
import { BACKUP_RECORDS, BACKUP_SETTINGS } from "../../src/manager/volumes/backup-records.ts";
import { VOLUME_HOMES } from "../../src/manager/volumes/volume-records.ts";
import {
  NodeRole,
  PortConfig_PublishMode,
  makeBackupRecord,
  makeBackupSettings,
  makeBackupSnapshot,
  makeEndpointSpec,
  makeHealthConfig,
  makeNetwork,
  makeNetworkAttachmentConfig,
  makeNetworkSpec,
  makeAnnotations,
  makePortConfig,
  makeVolumeHome,
  type Node,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { STATE_RECORD } from "../../src/model/status/backup-status.ts";
import { GIB, reserving } from "../../test/board/scene.ts";
import { webService } from "../../test/manager/support/cluster.ts";
import { node } from "../../test/support/build.ts";
import { mounting } from "../../test/support/volumes.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

const REPLICAS = { web: 8, api: 6, worker: 5, search: 3, admin: 1, db: 1, files: 1 };
const IMAGES: Readonly<Record<string, string>> = { db: "postgres:17", files: "minio:2025" };
const VOLUMES = [
  {
    key: "db",
    name: "shop_data",
    target: "/var/lib/postgresql/data",
    nodeId: "m3",
    bytes: 4.2 * GIB,
  },
  { key: "files", name: "shop_uploads", target: "/data", nodeId: "m2", bytes: 18 * GIB },
];
const BACKUP_AGE_MS = 7.5 * 3_600_000;

/** Starts a project on four hosts, with its database on host3 (the node m3). Returns a link. */
export function startShop(cluster: SimulatedCluster): Promise<string> {
  const taskCount = Object.values(REPLICAS).reduce((sum, count) => sum + count);
  return cluster.startWith(["m1", "m2", "m3", "w1"].map(hostOf), taskCount, (tx) => {
    configure(tx);
    const spec = makeNetworkSpec({ annotations: makeAnnotations({ name: "shop_default" }) });
    tx.create("network", makeNetwork({ id: "back", spec }));
    for (const [key, replicas] of Object.entries(REPLICAS))
      tx.create("service", webService(replicas, { id: key, spec: specOf(key, replicas) }));
    recordData(tx);
  });
}

export function configure(tx: WriteTx, more: Readonly<Record<string, string>> = {}): void {
  const stored = tx.clusters.all()[0]!;
  const labels = {
    name: "production",
    "skein.volumes": "home",
    "skein.cleanup": "on",
    "skein.rebalance": "auto",
    ...more,
  };
  tx.update("cluster", {
    ...stored,
    spec: { ...stored.spec, annotations: makeAnnotations({ labels }) },
  });
}

export function hostOf(id: string, index: number): Node {
  const built = node(id, { labels: id === "m3" ? { db: "true" } : {} });
  return {
    ...built,
    role: id.startsWith("m") ? NodeRole.MANAGER : NodeRole.WORKER,
    status: { ...built.status, addr: `10.0.9.${index + 1}` },
    description: { ...built.description!, hostname: `host${index + 1}` },
  };
}

function specOf(key: string, replicas: number): ServiceSpec {
  const volume = VOLUMES.find((each) => each.key === key);
  const spec = mounting(`shop_${key}`, volume ? [volume.name] : [], {
    replicas,
    labels: { [STACK_LABEL]: "shop", [LABELS.composeService.key]: key },
    constraints: key === "db" ? ["node.labels.db==true"] : [],
    mount: { target: volume?.target ?? "" },
  });
  const container = {
    ...spec.task.container!,
    image: IMAGES[key] ?? `shop/${key}:2.14`,
    healthcheck: makeHealthConfig({ test: ["CMD", key === "db" ? "pg_isready" : "check"] }),
  };
  const networks = [
    makeNetworkAttachmentConfig({ target: "back", aliases: [`shop-${key}-1`, key] }),
  ];
  const { resources } = reserving(volume ? 2 * GIB : GIB / 2).task;
  const port = makePortConfig({
    targetPort: 80,
    publishedPort: 8080,
    publishMode: PortConfig_PublishMode.HOST,
  });
  const endpoint = key === "admin" ? makeEndpointSpec({ ports: [port] }) : undefined;
  return { ...spec, endpoint, task: { ...spec.task, container, networks, resources } };
}

function recordData(tx: WriteTx): void {
  const timeMs = Math.round(Date.now() - BACKUP_AGE_MS);
  BACKUP_SETTINGS.put(
    tx,
    "",
    makeBackupSettings({ location: "/mnt/backups", clusterId: "cluster" }),
  );
  for (const { name, bytes } of [...VOLUMES, { name: STATE_RECORD, bytes: 0 }]) {
    const last = makeBackupSnapshot({ timeMs, bytes: Math.round(bytes) });
    BACKUP_RECORDS.put(tx, name, makeBackupRecord({ name, last, isVerified: true }));
  }
  for (const { name, nodeId } of VOLUMES) {
    const hostname = tx.nodes.get(nodeId)!.description!.hostname;
    VOLUME_HOMES.put(tx, name, makeVolumeHome({ name, nodeId, hostname, isCreated: true }));
  }
}
