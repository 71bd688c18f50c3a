import { OperationalError } from "../../../base/errors.ts";
import {
  makeConversion,
  type Conversion,
  type VolumeOrder,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import { progressOf } from "../../../system/async/progress.ts";
import type { EngineVolumes } from "../../engine/engine.ts";
import type { ConversionCall, EngineOrigins } from "../../engine/origins/engine-origins.ts";

/** Limits the number of replies. */
const REPORT_BYTES = 8 << 20;

interface ConvertCall {
  readonly volumes: EngineVolumes;
  readonly order: VolumeOrder;
  readonly staging: string;
  readonly signal: AbortSignal;
}

/** Carries out "convert" and "put-back". With `verify`, it only checks them, and with `live` leaves the room to a pool. */
export async function* convertOrder(
  call: ConvertCall,
): AsyncGenerator<Partial<VolumeReply>, void, undefined> {
  const { order, signal } = call;
  const origins = engineOriginsOf(call);
  const directory = { name: order.names[0] ?? "", path: order.path };
  const isBack = order.action === "put-back";
  if (order.verify) {
    const conversion = await (isBack
      ? origins.checkPutBack(directory, signal)
      : origins.checkConvert(directory, order.replace, signal, !order.live));
    return yield { conversion };
  }
  yield* conversionReplies(call, (each) =>
    isBack ? origins.putBack(each).then(() => "") : origins.convert(each),
  );
}

export function engineOriginsOf({ volumes: { origins } }: ConvertCall): EngineOrigins {
  if (!origins) throw new OperationalError("unimplemented", "its engine has no directories");
  return origins;
}

/** Yields the progress of `work`, which returns the path of the original. */
export async function* conversionReplies(
  {
    order: {
      names: [name = ""],
      path,
    },
    staging,
    signal,
  }: ConvertCall,
  work: (call: ConversionCall) => Promise<string>,
): AsyncGenerator<Partial<VolumeReply>, void, undefined> {
  const copy = async (report: (progress: Conversion) => void): Promise<void> => {
    let reportedBytes = 0;
    const onProgress = (copiedBytes: number): void => {
      if (Math.abs(copiedBytes - reportedBytes) < REPORT_BYTES) return;
      reportedBytes = copiedBytes;
      report(makeConversion({ step: "copying", copiedBytes }));
    };
    const keptAs = await work({ name, path, staging, onProgress, signal });
    report(makeConversion({ step: "done", keptAs }));
  };
  let copying: Promise<void> | undefined;
  try {
    for await (const conversion of progressOf<Conversion>(
      (report) => (copying = copy(report)),
      signal,
    ))
      yield { conversion };
  } finally {
    // The end of the order deletes the staging volume, which the last steps still need.
    await copying?.catch(() => undefined);
  }
}
