import { OperationalError } from "../../../base/errors.ts";
import { usesOf } from "../../../manager/control-api/volumes.ts";
import { orPrecondition } from "../../../manager/validation/refuse.ts";
import { sourceOf } from "../../../manager/volumes/core/move-plan.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeConversion,
  makePoolOrder,
  makeVolumeChunk,
  type Conversion,
  type ConvertRequest,
  type Cutover,
  type Node,
  type VolumeChunk,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { childController } from "../../../system/async/deadline.ts";
import { checkSpace } from "./choose-target.ts";
import { untilInventory, untilListed, type CommandCall } from "./command-call.ts";
import type { OrderRequest } from "./order-relay.ts";
import { copyFirstPass } from "./transfers.ts";

/** Limits the number of reports. */
const REPORT_BYTES = 8 << 20;

export type Stop = (signal: AbortSignal) => Promise<void>;

export interface FormStep extends ConvertRequest {
  readonly node: Node;
  readonly cutover: Cutover;
  /** Reports that the step is prepared, and resolves in its turn. */
  readonly untilDue: Stop;
  readonly onProgress: (progress: Conversion) => void;
}

export function holderOf({ store }: CommandCall, name: string): Node {
  return store.view((tx) => orPrecondition(sourceOf(volumeView(tx), name, usesOf(tx, name))));
}

/** Copies the step's data to its node, as `order` says, with `stop` between the two passes. */
export async function copyAroundStop(
  outer: CommandCall,
  { name, node, onProgress }: FormStep,
  { source, order }: { readonly source: Node; readonly order: OrderRequest },
  stop: Stop,
): Promise<void> {
  const { relay, signal } = outer;
  const { names = [], path = "", replace = false } = order;
  const [size] = await relay.call(
    source,
    { action: "measure", names: [name], verify: true },
    signal,
  );
  const totalBytes = size?.facts?.bytes ?? 0;
  const [room] = await relay.call(node, { action: "space", path, replace }, signal);
  checkSpace(node, room?.freeBytes ?? 0, [{ name, bytes: totalBytes }]);
  let copiedBytes = 0;
  let reportedBytes = 0;
  const report = (step: VolumeProgress["step"], addedBytes = 0): void => {
    if (step === "copying") copiedBytes += addedBytes;
    if (copiedBytes - reportedBytes < REPORT_BYTES) return;
    reportedBytes = copiedBytes;
    onProgress(makeConversion({ step: "copying", copiedBytes, totalBytes }));
  };
  await withOwnSignal(outer, async (call, abort) => {
    const transfer = { source, target: node, name, order: { ...order, verify: true }, report };
    const secondPass = await copyFirstPass(call, transfer, abort);
    await stop(call.signal);
    await untilListed(call, node, names, "usable", await secondPass());
  });
}

/** Moves the step's volume into the pool `id` of its node, or with "" out of its pool. */
export function changePool(
  outer: CommandCall,
  { name, node }: FormStep,
  id: string,
  stop: Stop,
): Promise<void> {
  return withOwnSignal(outer, async (call) => {
    /** The node reads this once its first pass is complete. */
    async function* permission(): AsyncGenerator<VolumeChunk> {
      await stop(call.signal);
      yield makeVolumeChunk({ isEnd: true });
    }
    const action = id === "" ? "pool-relocate" : "pool-enter";
    const order = { action, names: [name], pool: makePoolOrder({ id }) } as const;
    await call.relay.call(node, order, call.signal, permission());
    await untilInventory(
      call,
      node,
      (view) =>
        view.inventoryOf(node.id)?.names.includes(name) === true &&
        poolOn(view, node.id, name) === id,
    );
  });
}

/** Ends the orders and waits that `work` leaves open. */
async function withOwnSignal(
  outer: CommandCall,
  work: (call: CommandCall, abort: (error: unknown) => void) => Promise<void>,
): Promise<void> {
  const { controller, release } = childController(outer.signal);
  try {
    await work({ ...outer, signal: controller.signal }, (error) => controller.abort(error));
  } finally {
    controller.abort(new OperationalError("cancelled", "The command has ended"));
    release();
  }
}
