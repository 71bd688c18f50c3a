// Two projects with sites and a standby. The store, the scheduler and the board are real. The hosts,
// the traffic and the records of the standby and of the incident are scripted.

import { INCIDENTS } from "../../src/manager/replicated-store/records/incident-records.ts";
import { PROJECTS } from "../../src/manager/replicated-store/records/project-records.ts";
import { SITE_CHECKS } from "../../src/manager/replicated-store/records/site-checks.ts";
import type { WriteTx } from "../../src/manager/store/store.ts";
import {
  STANDBYS,
  VOLUME_HOMES,
  VOLUME_INVENTORIES,
} from "../../src/manager/volumes/volume-records.ts";
import * as model from "../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { timestampOf } from "../../src/model/time.ts";
import { INITIAL_SPEC } from "../../src/features/proxy/core/plan/proxy-spec.ts";
import { webService } from "../../test/manager/support/cluster.ts";
import { mounting } from "../../test/support/volumes.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { configure, hostOf } from "./simulated-shop.ts";
import { TASK_LEASES } from "../../src/manager/replicated-store/records/lease-records.ts";

const MINUTE_MS = 60_000;
const SERVICES = {
  shop_web: 3,
  shop_api: 2,
  shop_worker: 2,
  shop_db: 1,
  docs_web: 3,
  docs_search: 2,
};
const ROUTES: Readonly<Record<string, string>> = {
  shop_web: "shop.example.org",
  docs_web: "docs.example.org",
};
const [SHOP = "", DOCS = ""] = Object.values(ROUTES);
const VOLUME = "shop_data";

/** Returns a link. The database is on host3, and its standby on host1. */
export async function startSites(cluster: SimulatedCluster): Promise<string> {
  const nodes = ["m1", "m2", "m3"].map(hostOf);
  const taskCount = Object.values(SERVICES).reduce((sum, count) => sum + count, nodes.length);
  const link = await cluster.startWith(nodes, taskCount, (tx) => {
    configure(tx, { [LABELS.acceptedRisks.key]: "alerts,backup,backups,entry,image" });
    tx.create("service", {
      ...webService(0, { id: "proxy" }),
      spec: { ...INITIAL_SPEC, endpoint: undefined },
    });
    for (const [id, replicas] of Object.entries(SERVICES))
      tx.create("service", webService(replicas, { id, spec: specOf(id, replicas) }));
    placeData(tx, 3, 1);
    for (const name of [SHOP, DOCS]) SITE_CHECKS.put(tx, name, model.makeSiteCheck());
    release(tx, "shop", [
      [41, 1500, "api"],
      [42, 38, "web"],
    ]);
    release(tx, "docs", [[7, 21, "search"]]);
  });
  for (let age = 60; age >= 0; age--) {
    const wave = 1 + 0.2 * Math.sin(age / 7) + 0.08 * Math.sin(age * age);
    count(cluster, SHOP, age, Math.round(420 * wave), 0, 48 + 9 * Math.cos(age * age));
    count(cluster, DOCS, age, Math.round(90 / wave), 0, 14 * wave);
  }
  return link;
}

export async function cutPower(cluster: SimulatedCluster): Promise<void> {
  const startMs = Date.now() - 8000;
  await cluster.store.update((tx) => {
    const { id: taskId } = tx.tasks.ofService("shop_db")[0]!;
    const lease = { taskId, nodeId: "m3", renewedMs: startMs, holdMs: 23_000 };
    TASK_LEASES.put(tx, taskId, model.makeTaskLease(lease));
    recordIncident(tx, { startMs });
  });
  await cluster.takeDown("m3");
  count(cluster, SHOP, 0, 160, 160, 300);
}

export async function completeFailover(cluster: SimulatedCluster): Promise<void> {
  const endMs = Date.now();
  const startMs = endMs - 26_000;
  const atMs = endMs - 3000;
  const lostSinceMs = endMs - 29_000;
  await cluster.store.update((tx) => {
    const old = tx.tasks.ofService("shop_db").find(({ nodeId }) => nodeId === "m3")!;
    placeData(tx, 1, 2, model.makeFailover({ atMs, lostSinceMs, nodeId: "m3", hostname: "host3" }));
    VOLUME_INVENTORIES.put(tx, "m3", model.makeVolumeInventory({ names: [VOLUME] }));
    tx.update("task", { ...old, desiredState: model.TaskState.SHUTDOWN });
    recordIncident(tx, {
      startMs,
      endMs,
      steps: [{ atMs, text: `${VOLUME} failed over to host1` }],
      lostWrites: [{ volume: VOLUME, fromMs: lostSinceMs, toMs: startMs, keepsConfirmed: false }],
    });
  });
}

export function recordIncident(tx: WriteTx, fields: Partial<model.Incident>): void {
  const usual = { id: "1", subjectId: "m3", cause: "host3 went down", sites: [SHOP] };
  INCIDENTS.put(
    tx,
    fields.id ?? usual.id,
    model.makeIncident({ kind: "host", ...usual, ...fields }),
  );
}

function specOf(name: string, replicas: number): model.ServiceSpec {
  const [project = "", key = ""] = name.split("_");
  const labels = {
    [STACK_LABEL]: project,
    [LABELS.composeService.key]: key,
    ...(ROUTES[name] && { [LABELS.route.key]: ROUTES[name] }),
    ...(key === "db" && { [LABELS.standby.key]: "auto" }),
  };
  const spec = mounting(name, key === "db" ? [VOLUME] : [], { replicas, labels });
  const container = { ...spec.task.container!, env: ["DB_HOST=db"] };
  return { ...spec, task: { ...spec.task, container } };
}

function placeData(tx: WriteTx, home: number, standby: number, failover?: model.Failover): void {
  const place = {
    nodeId: `m${home}`,
    hostname: `host${home}`,
    standbyId: "pool",
    supersededNodeIds: failover ? [failover.nodeId] : [],
    failover,
  };
  VOLUME_HOMES.put(tx, VOLUME, model.makeVolumeHome({ name: VOLUME, isCreated: true, ...place }));
  const copy = { nodeId: `m${standby}`, copiedMs: Date.now(), seenMs: Date.now() };
  STANDBYS.put(
    tx,
    "pool",
    model.makeStandby({ id: "pool", mode: "auto", names: [VOLUME], ...copy }),
  );
}

function release(
  tx: WriteTx,
  name: string,
  rows: [number: number, minutesAgo: number, changed: string][],
): void {
  const releases = rows.map(([number, minutesAgo, changed]) =>
    model.makeRelease({
      number,
      at: timestampOf(Date.now() - minutesAgo * MINUTE_MS),
      author: "anna",
      caller: "local:anna",
      changed: [changed],
      result: model.Release_Result.SUCCEEDED,
    }),
  );
  PROJECTS.put(tx, name, model.makeProjectRecord({ name, releases }));
}

function count(
  { usage }: SimulatedCluster,
  name: string,
  minutesAgo: number,
  ...[requests, errors, meanMs]: [number, number, number]
): void {
  const atMs = Date.now() - minutesAgo * MINUTE_MS;
  usage.traffic.add(
    atMs,
    [SHOP, DOCS],
    [{ name, atMs, requests, errors, waits: 0, visits: [], waitMs: requests * meanMs }],
  );
}
