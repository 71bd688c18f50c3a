import { messageOf } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { dataProblem, lockProblem } from "../../../manager/volumes/core/problems.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeCopySource,
  makePoint,
  makeVolumeChunk,
  type CopySource,
  type Point,
  type VolumeChunk,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { Condition } from "../../../system/async/condition.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { standbyGroups, type StandbyGroup } from "../core/groups.ts";
import { policyOf, pooledNames } from "../core/history-policy.ts";
import { pointId } from "../core/points.ts";
import { holdersOf, isCopyCurrent, orderPoints, recordFirstPoint } from "./points.ts";
import { sameGroup } from "./records.ts";
import { copyOnce } from "./round.ts";
import { STALL_MS, unlessStalled } from "./stall.ts";
import {
  homeNodeOf,
  ignoreOperational,
  noFacts,
  poolOrder,
  standbyOf,
  type StandbyCall,
} from "./standby-call.ts";
import type { Standbys } from "./standbys.ts";

const CAPTURE_MS = 4 * STALL_MS;
/** A release waits no longer for a standby. */
const SEND_MS = 30_000;

export interface ReleasePoint {
  /** Its `names` are those of the requested volumes that have history. Undefined if none has. */
  readonly point: Point | undefined;
  readonly warnings: readonly string[];
}

/** Takes one point of the volumes at one instant, also if they are in several pools. */
export async function takeReleasePoint(
  standbys: Standbys,
  call: CommandCall,
  names: readonly string[],
  release: Pick<Point, "release" | "isGood" | "isDelegated" | "isEarly">,
): Promise<ReleasePoint> {
  const groups = call.store.view((tx) => groupsWithHistory(tx, names));
  if (groups.length === 0) return { point: undefined, warnings: [] };
  const keepMs = call.store.view((tx) =>
    Math.max(...groups.map((group) => policyOf(volumeView(tx), group).keepMs)),
  );
  // A first copy is not interrupted: it would begin again.
  const copied = groups.filter((group) => isCopyCurrent(group, call.clock.wallMs()));
  const others = groups.filter((group) => !copied.includes(group));
  const take = async (inner: StandbyCall): Promise<ReleasePoint> => {
    call.store.view((tx) => groups.map((group) => sameGroup(tx, group)));
    const takenMs = Math.floor(call.clock.wallMs());
    const point = makePoint({ ...release, id: pointId(takenMs, release.release), takenMs, keepMs });
    await capture(inner, groups, point);
    await call.update((tx) => {
      for (const group of groups) recordFirstPoint(tx, group, point);
    });
    const warnings = await Promise.all(copied.map((group) => sendPoint(inner, group, point)));
    for (const group of others.filter(({ record }) => record?.nodeId))
      warnings.push(onlyAtHome(group, "the standby is behind"));
    const covered = groups.flatMap(pooledNames).filter((name) => names.includes(name));
    return { point: { ...point, names: covered.sort() }, warnings: warnings.filter(Boolean) };
  };
  return call.locks.whileLocked(others.flatMap(pooledNames), call.signal, () =>
    standbys.command(call, copied.flatMap(pooledNames), take, { yields: true }),
  );
}

/** Throws if the home of one cannot take a point now. A home of an earlier release has no history. */
function groupsWithHistory(tx: ReadTx, names: readonly string[]): readonly StandbyGroup[] {
  const view = volumeView(tx);
  return standbyGroups(view).filter((group) => {
    const name = pooledNames(group).find((each) => names.includes(each));
    if (name === undefined || policyOf(view, group).keepMs === 0) return false;
    if (!hasFeature(tx.nodes.get(group.homeId), FEATURES.history)) return false;
    const home = VOLUME_HOMES.get(tx, name);
    const problem = home?.hold ? lockProblem(name, home.hold) : home && dataProblem(view, home);
    if (problem === undefined && holdersOf(tx, group).home) return true;
    return precondition(problem ?? `the home of volume ${name} is down: start it, and try again`);
  });
}

/** No writer resumes before all pools have their point, so no point has an effect of a write that another lacks. */
async function capture(
  call: CommandCall,
  groups: readonly StandbyGroup[],
  point: Point,
): Promise<void> {
  const homes = new Map(groups.map((group) => [group.homeId, homeNodeOf(call, group)]));
  const waiting = new Set(homes.keys());
  const progress = new Condition();
  async function* resumption(signal: AbortSignal): AsyncGenerator<VolumeChunk> {
    while (waiting.size > 0) {
      await progress.wait(signal);
      signal.throwIfAborted();
    }
    yield makeVolumeChunk({ isEnd: true });
  }
  const orders = [...homes.values()].map((node) => (parent: AbortSignal) => {
    const own = groups.filter(({ homeId }) => homeId === node.id);
    const order = {
      ...poolOrder("pool-capture", { point, poolIds: own.map(({ poolId }) => poolId) }),
      sources: groups.length > 1 ? own.flatMap(pausedSources) : [],
    };
    return unlessStalled({ ...call, signal: parent }, node, CAPTURE_MS, async (signal) => {
      for await (const { pool } of call.relay.stream(node, order, signal, resumption(signal)))
        if (pool && waiting.delete(node.id)) progress.changed();
      if (waiting.has(node.id)) noFacts(node);
    });
  });
  await runConcurrently(call.signal, orders);
  call.signal.throwIfAborted();
}

function pausedSources(group: StandbyGroup): readonly CopySource[] {
  const limits = group.services.map(({ spec }) =>
    LABELS.backupPauseLimit.read(spec.annotations.labels),
  );
  const pauseLimitMs = Math.max(LABELS.backupPauseLimit.read({}), ...limits);
  return pooledNames(group).map((name) => makeCopySource({ name, method: "pause", pauseLimitMs }));
}

/** Sends the point as the next round. Returns a warning, or "". */
async function sendPoint(call: StandbyCall, group: StandbyGroup, point: Point): Promise<string> {
  const { standby } = call.store.view((tx) => holdersOf(tx, group));
  if (!standby) return onlyAtHome(group, "the standby is down, or runs an earlier release");
  try {
    await withDeadline(call.clock, SEND_MS, call.signal, (signal) =>
      copyOnce({ ...call, signal }, group, { point }),
    );
    const { snapshot } = standbyOf(
      call,
      call.store.view((tx) => sameGroup(tx, group)),
    ).record;
    const { pointError } = await orderPoints(call, standby, { point, snapshot });
    return pointError && onlyAtHome(group, pointError);
  } catch (error) {
    call.signal.throwIfAborted();
    ignoreOperational(error);
    return onlyAtHome(group, messageOf(error));
  }
}

function onlyAtHome({ names }: StandbyGroup, reason: string): string {
  return `the point of volume ${names.join(", ")} would not survive a failover: ${reason}`;
}
