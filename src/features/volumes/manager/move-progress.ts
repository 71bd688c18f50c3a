import type { MovePlan } from "../../../manager/volumes/core/move-plan.ts";
import {
  makeVolumeProgress,
  type MoveVolumeRequest,
  type Node,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import type { CommandCall } from "./command-call.ts";
import type { Report } from "./transfers.ts";
import { precondition } from "../../../manager/validation/refuse.ts";

const PROGRESS_MS = 250;

/** Reports each new step at once, and its progress a few times a second. */
export function moveReporter(
  { clock }: CommandCall,
  { names, services, source }: Pick<MovePlan, "names" | "services" | "source">,
  target: Node,
  totalBytes: number,
  onProgress: (progress: VolumeProgress) => void,
): Report {
  const fixed = {
    volumes: names,
    services: services.flatMap(({ spec }) => (spec.replicated ? spec.annotations.name : [])),
    source: displayName(source),
    target: displayName(target),
    totalBytes,
  };
  let [copiedBytes, isLive] = [0, true];
  let last = { step: "", atMs: 0 };
  return (step, addedBytes = 0) => {
    if (step === "stopping") [copiedBytes, isLive] = [0, false];
    copiedBytes += addedBytes;
    const atMs = clock.monotonicMs();
    if (step === last.step && atMs - last.atMs < PROGRESS_MS) return;
    last = { step, atMs };
    onProgress(
      makeVolumeProgress({ ...fixed, step, copiedBytes, isLive: isLive && step !== "pulling" }),
    );
  };
}

/** Reports what a move will lose, before it changes anything. Throws if the client wants to ask first. */
export function warnOfLoss(
  { name, stopAtWarning }: MoveVolumeRequest,
  loss: string,
  onProgress: (progress: VolumeProgress) => void,
): void {
  if (loss === "") return;
  const warning = `volume ${name}: ${loss}`;
  onProgress(makeVolumeProgress({ step: "warning", warning }));
  if (stopAtWarning) precondition(warning);
}
