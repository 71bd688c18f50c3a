import { OperationalError } from "../../../base/errors.ts";
import type { VolumeReply } from "../../../model/generated/types.ts";
import { childController } from "../../../system/async/deadline.ts";
import { progressOf } from "../../../system/async/progress.ts";
import type { OrderCall } from "./carry-out.ts";

/** A slow reader may miss replies without `facts`. */
export type SendReply = (reply: Partial<VolumeReply>) => void;

/** Yields the replies of `work`, which has stopped when the generator ends. */
export async function* repliesOf(
  call: OrderCall,
  work: (call: OrderCall, reply: SendReply) => Promise<void>,
): AsyncGenerator<Partial<VolumeReply>> {
  const { controller, release } = childController(call.signal);
  let done: Promise<void> | undefined;
  const steps = progressOf<{ readonly step: string; readonly reply: Partial<VolumeReply> }>(
    (report) =>
      (done = work({ ...call, signal: controller.signal }, (reply) =>
        report({ step: reply.facts?.name ?? "", reply }),
      )),
    call.signal,
  );
  try {
    for await (const { reply } of steps) yield reply;
  } finally {
    // The staging volumes are deleted when the order ends. Restic would save the remains as a snapshot.
    controller.abort(new OperationalError("cancelled", `the ${call.order.action} was given up`));
    release();
    await done?.catch(() => undefined);
  }
}
