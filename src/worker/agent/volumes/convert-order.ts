import { OperationalError } from "../../../base/errors.ts";
import {
  makeConversion,
  type Conversion,
  type VolumeOrder,
  type VolumeReply,
} from "../../../model/generated/types.ts";
import { progressOf } from "../../../system/async/progress.ts";
import type { EngineVolumes } from "../../engine/engine.ts";

/** Limits the number of replies. */
const REPORT_BYTES = 8 << 20;

interface ConvertCall {
  readonly volumes: EngineVolumes;
  readonly order: VolumeOrder;
  readonly staging: string;
  readonly signal: AbortSignal;
}

/** Carries out "convert" and "put-back". With `verify`, it only checks them. */
export async function* convertOrder({
  volumes: { origins },
  order,
  staging,
  signal,
}: ConvertCall): AsyncGenerator<Partial<VolumeReply>, void, undefined> {
  if (!origins) throw new OperationalError("unimplemented", "its engine has no directories");
  const [directory, isBack] = [
    { name: order.names[0] ?? "", path: order.path },
    order.action === "put-back",
  ];
  if (order.verify) {
    const conversion = await (isBack
      ? origins.checkPutBack(directory, signal)
      : origins.checkConvert(directory, order.replace, signal));
    return yield { conversion };
  }
  const copy = async (report: (progress: Conversion) => void): Promise<void> => {
    let reportedBytes = 0;
    const onProgress = (copiedBytes: number): void => {
      if (copiedBytes - reportedBytes < REPORT_BYTES) return;
      reportedBytes = copiedBytes;
      report(makeConversion({ step: "copying", copiedBytes }));
    };
    const call = { ...directory, staging, onProgress, signal };
    if (isBack) await origins.putBack(call);
    else report(makeConversion({ step: "done", keptAs: await origins.convert(call) }));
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
