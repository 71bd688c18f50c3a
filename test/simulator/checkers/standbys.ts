import { assert } from "../../../src/base/assert.ts";
import { standbyGroups, type StandbyGroup } from "../../../src/features/standby/core/groups.ts";
import { isSettled } from "../../../src/features/standby/manager/points.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import { failureOf, stateOf } from "../../../src/manager/volumes/core/standby-state.ts";
import { STANDBYS, volumeView } from "../../../src/manager/volumes/volume-records.ts";
import { isUp } from "../../../src/model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../src/model/node/features.ts";
import type { SimCluster } from "../cluster.ts";

const CHECK_MS = 5_000;
/** Longer than any wait between two rounds, and than a round that fails. */
const LIMIT_MS = 90_000;

/** Checks that a reachable standby stays current: it gets a round, or is receiving one, or the record says why not. */
export function watchStandbys(cluster: SimCluster): void {
  const { sim } = cluster;
  let sinceMs = new Map<string, number>();
  const check = (): void => {
    const earlier = sinceMs;
    sinceMs = new Map();
    const groups = cluster.leader?.isRunning ? cluster.view((tx) => dueGroups(cluster, tx)) : [];
    for (const { names, record } of groups) {
      const key = `${cluster.leader?.name} ${record?.id} ${record?.copiedMs}`;
      const ms = earlier.get(key) ?? sim.nowMs;
      sinceMs.set(key, ms);
      assert(sim.nowMs - ms < LIMIT_MS, `the reachable standby of ${names.join()} gets no round`);
    }
    sim.schedule(CHECK_MS, check);
  };
  sim.schedule(CHECK_MS, check);
}

function dueGroups(cluster: SimCluster, tx: ReadTx): readonly StandbyGroup[] {
  if (STANDBYS.keys(tx).length === 0) return [];
  return standbyGroups(volumeView(tx)).filter(
    (group) => awaitsRound(tx, group) && isReachable(cluster, tx, group),
  );
}

function awaitsRound(tx: ReadTx, group: StandbyGroup): boolean {
  const { record, homeId, poolId } = group;
  if (!record || stateOf(record) !== "complete" || poolId === "") return false;
  const isPooling = standbyGroups(volumeView(tx)).some(
    (each) => each.homeId === homeId && each.record?.progress?.step === "pooling",
  );
  const neededFeature = isPooling ? FEATURES.liveRelocations : FEATURES.fills;
  return (
    failureOf(record, "copy") === "" &&
    hasFeature(tx.nodes.get(homeId), neededFeature) &&
    isSettled(tx, group)
  );
}

function isReachable(cluster: SimCluster, tx: ReadTx, { homeId, record }: StandbyGroup): boolean {
  const nodes = [homeId, record?.nodeId ?? ""].map((id) => tx.nodes.get(id));
  const machines = cluster.machines.filter(({ name }) =>
    nodes.some((node) => isUp(node) && node?.description?.hostname === name),
  );
  const hosts = [...machines.map(({ name }) => name), cluster.leader?.name ?? ""];
  return (
    machines.length === 2 &&
    hosts.every((from) => hosts.every((to) => cluster.network.links.passes(from, to))) &&
    machines.every(
      ({ isRunning, engine: { pools, state } }) =>
        isRunning &&
        state.isWritable &&
        !pools.isHung &&
        !pools.receivingIds.has(record?.poolId ?? ""),
    )
  );
}
