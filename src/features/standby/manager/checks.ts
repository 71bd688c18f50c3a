import { OperationalError, messageOf } from "../../../base/errors.ts";
import { shortened } from "../../../base/text.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { MAX_TEXT_CHARS } from "../../../manager/volumes/core/standby-state.ts";
import type { Node, PoolCheck } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { WaitGroup } from "../../../system/async/wait-group.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { sameGroup, observe } from "./records.ts";
import { noFacts, poolOrder, type StandbyCall } from "./standby-call.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { canCheckContents, isContentCheckDue } from "../core/content-check.ts";
import { checkContents } from "./check-contents.ts";

const CHECK_MS = 24 * 3_600_000;
/** The user may have replaced the damaged file since. */
const DAMAGED_CHECK_MS = 3_600_000;
/** A new pool or leader often follows a failure, after which the services need the disk. */
const FIRST_CHECK_MS = 60_000;
const RETRY_MS = 600_000;

/** One of a group's two pools. */
export interface Side {
  readonly field: "homeCheck" | "copyCheck";
  readonly node: Node;
  readonly poolId: string;
}

interface Check {
  readonly key: string;
  /** The nodes whose disks it reads. */
  readonly nodeIds: readonly string[];
  readonly isDue: boolean;
  readonly run: (call: CommandCall) => Promise<void>;
}

/** Has every pool scrubbed and compared regularly, beside its rounds, and one at a time on each node. */
export class Checks {
  readonly #term: StandbyCall;
  readonly #background: WaitGroup;
  /** By node ID. */
  readonly #running = new Map<string, { key: string; controller: AbortController }>();
  /** Monotonic times, by the key of a check. */
  #notBeforeMs = new Map<string, number>();

  constructor(term: StandbyCall, background: WaitGroup) {
    this.#term = term;
    this.#background = background;
  }

  startDue(tx: ReadTx, groups: readonly StandbyGroup[]): void {
    const { clock, locks } = this.#term;
    const nowMs = clock.monotonicMs();
    const earlier = this.#notBeforeMs;
    this.#notBeforeMs = new Map();
    for (const group of groups) {
      // A new check would cancel that of a move.
      const isLocked = group.names.some((name) => locks.has(name));
      for (const check of checksOf(tx, group, clock.wallMs())) {
        const notBeforeMs = earlier.get(check.key) ?? nowMs + FIRST_CHECK_MS;
        this.#notBeforeMs.set(check.key, notBeforeMs);
        if (isLocked || nowMs < notBeforeMs || !check.isDue) continue;
        if (!check.nodeIds.some((id) => this.#running.has(id)))
          this.#background.start(this.#run(check));
      }
    }
    for (const { key, controller } of this.#running.values())
      if (!this.#notBeforeMs.has(key))
        controller.abort(new OperationalError("cancelled", "The check is no longer needed"));
  }

  async #run({ key, nodeIds, run }: Check): Promise<void> {
    const { clock, log, signal } = this.#term;
    const { controller, release } = childController(signal);
    for (const id of nodeIds) this.#running.set(id, { key, controller });
    try {
      await run({ ...this.#term, signal: controller.signal });
    } catch (error) {
      if (controller.signal.aborted) return;
      this.#notBeforeMs.set(key, clock.monotonicMs() + RETRY_MS);
      log.warn("a pool was not checked", { nodeId: nodeIds.join(), reason: messageOf(error) });
      throw error;
    } finally {
      for (const id of nodeIds) this.#running.delete(id);
      release();
    }
  }
}

function checksOf(tx: ReadTx, group: StandbyGroup, nowMs: number): readonly Check[] {
  const { record, homeId } = group;
  if (!record) return [];
  const scrubs = sidesOf(tx, group).map((side): Check => ({
    key: `${record.id} ${side.poolId}`,
    nodeIds: [side.node.id],
    isDue: isDue(record[side.field], nowMs),
    run: (call) => checkPool(call, group, side, false),
  }));
  const comparison: Check = {
    key: `${record.id} contents`,
    nodeIds: [homeId, record.nodeId],
    isDue: isContentCheckDue(record.contentCheck, nowMs),
    run: (call) => checkContents(call, group, false),
  };
  return canCheckContents(volumeView(tx), group) ? [...scrubs, comparison] : scrubs;
}

/** Returns the pools that can be checked now. */
export function sidesOf(tx: ReadTx, { record, homeId, poolId }: StandbyGroup): readonly Side[] {
  if (!record) return [];
  const sides = [
    ["homeCheck", homeId, poolId],
    ["copyCheck", record.nodeId, record.snapshot === "" ? "" : record.poolId],
  ] as const;
  return sides.flatMap(([field, nodeId, id]) => {
    const node = tx.nodes.get(nodeId);
    const canCheck = node && id !== "" && isUp(node) && hasFeature(node, FEATURES.copyMarks);
    return canCheck ? { field, node, poolId: id } : [];
  });
}

/** Has the node read the pool, and records the result. */
export async function checkPool(
  call: CommandCall,
  group: StandbyGroup,
  { field, node, poolId: id }: Side,
  isUrgent: boolean,
): Promise<void> {
  const order = poolOrder("pool-check", { id, isUrgent });
  const [reply] = await call.relay.call(node, order, call.signal);
  const damage = shortened((reply?.pool ?? noFacts(node)).damage, MAX_TEXT_CHARS);
  const check = { atMs: Math.floor(call.clock.wallMs()), damage };
  await call.update((tx) => observe(tx, sameGroup(tx, group).record, { [field]: check }));
  const volume = group.names.join(", ");
  if (damage !== "")
    call.log.warn("a pool is damaged", { volume, nodeId: node.id, reason: damage });
}

function isDue(latest: PoolCheck | undefined, nowMs: number): boolean {
  return !latest || Math.abs(nowMs - latest.atMs) >= (latest.damage ? DAMAGED_CHECK_MS : CHECK_MS);
}
