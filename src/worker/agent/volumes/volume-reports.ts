import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { makeVolumeInventory, type VolumeInventory } from "../../../model/generated/types.ts";
import { MAX_INVENTORY_NAMES, MAX_VOLUME_NAME_CHARS } from "../../../model/task/named-volumes.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Context } from "../../../system/context.ts";
import type { Channel } from "../../../system/rpc.ts";
import { VolumesService } from "../../../wire/generated/services.ts";
import type { Engine, EngineVolume } from "../../engine/engine.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import { CopyReader, type PoolCopies } from "./copy-reader.ts";

const RETRY_MS = 1000;
const TIMEOUT_MS = 10_000;

export interface VolumeReportDeps extends Pick<Context, "clock" | "log"> {
  readonly channel: Channel;
  readonly engine: Pick<Engine, "volumes">;
  readonly pools?: PoolCopies | undefined;
}

/** Keeps the managers' inventory of this node current, until `signal` aborts. */
export async function reportVolumes(deps: VolumeReportDeps, signal: AbortSignal): Promise<void> {
  const {
    channel,
    engine: { volumes },
    pools,
    clock,
    log,
  } = deps;
  const copies = pools && new CopyReader(pools, clock);
  const reports = new SerialQueue();
  let listed: VolumeInventory | undefined;
  let reported: VolumeInventory | undefined;
  const report = async (): Promise<void> => {
    if (!listed) return;
    const base = { ...listed, poolCopies: (await copies?.read(signal)) ?? [] };
    const inventory = {
      ...base,
      nestedNames: base.names.filter((name) => copies?.nestedNames.has(name)),
    };
    if (deepEqual(inventory, reported)) return;
    reported = undefined; // A failed call may still take effect.
    await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
      channel.unary(VolumesService.Report, inventory, { signal: deadline }),
    );
    reported = inventory;
  };
  const followEngine = async (inner: AbortSignal): Promise<void> => {
    for await (const list of volumes?.watch(inner) ?? [[]]) {
      const next = { ...inventoryOf(list), listsDirectories: volumes !== undefined };
      if (deepEqual(next, listed)) continue;
      listed = next;
      await reports.run(report);
    }
  };
  const followPools = async (inner: AbortSignal): Promise<void> => {
    for (await copies?.wait(inner); !inner.aborted; await copies?.wait(inner))
      await reports.run(report);
  };
  while (!signal.aborted) {
    try {
      listed = undefined;
      const loops = copies ? [followEngine, followPools] : [followEngine];
      await runConcurrently(signal, loops, { untilFirst: true });
      if (!volumes) return;
    } catch (error) {
      // The manager runs an earlier release. Its upgrade ends this session.
      if (errorCodeOf(error) === "unimplemented") return;
      if (!signal.aborted) log.debug("volumes were not reported", { reason: messageOf(error) });
    }
    await clock.sleep(RETRY_MS, signal);
  }
}

function inventoryOf(volumes: readonly EngineVolume[]): VolumeInventory {
  const listed = volumes.filter(
    ({ name, directory }) => name.length <= MAX_VOLUME_NAME_CHARS && directory?.exists !== false,
  );
  const paths = volumes.flatMap(({ name, directory }) =>
    directory ? [[name, directory.path] as const] : [],
  );
  const namesOf = (isPlain: boolean): readonly string[] =>
    listed.flatMap((each) => (each.isPlain === isPlain ? each.name : [])).sort();
  const names = namesOf(true);
  const otherNames = namesOf(false);
  const flagged = (
    flag: "isSuperseded" | "isFull" | "isGuarded" | "isSqliteFile",
  ): readonly string[] =>
    listed
      .flatMap((each) => (each[flag] === true ? each.name : []))
      .sort()
      .slice(0, MAX_INVENTORY_NAMES);
  const reported = new Set(names.slice(0, MAX_INVENTORY_NAMES));
  const identities = listed.flatMap(({ name, identity }) =>
    identity !== undefined && reported.has(name) ? [[name, identity] as const] : [],
  );
  const pools = listed.flatMap(({ name, poolId }) =>
    poolId !== undefined && reported.has(name) ? [[name, poolId] as const] : [],
  );
  return makeVolumeInventory({
    names: names.slice(0, MAX_INVENTORY_NAMES),
    otherNames: otherNames.slice(0, MAX_INVENTORY_NAMES),
    directories: Object.fromEntries(paths.slice(0, MAX_INVENTORY_NAMES)),
    supersededNames: flagged("isSuperseded"),
    fullNames: flagged("isFull"),
    guardedNames: flagged("isGuarded"),
    sqliteNames: flagged("isSqliteFile"),
    identities: Object.fromEntries(identities),
    pools: Object.fromEntries(pools),
    isPartial: names.length > MAX_INVENTORY_NAMES,
  });
}
