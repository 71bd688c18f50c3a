// A status has a text for people and a reason for programs. An earlier release keeps the reason when
// it rewrites the text, so a reason counts only beside the text that it was stored with.
import { TaskState, type TaskStatus, type UpdateStatus } from "../generated/types.ts";
import {
  CANARY_PHASES,
  WAIT_REASONS,
  canaryPhaseIn,
  waitReasonIn,
  type CanaryPhase,
  type WaitReason,
} from "./stored-texts.ts";

/** Encoded tag of `StatusExtension.reason`. Pure layers have no codecs. */
const TAG = [0xc2, 0x3e];

/** Returns the fields of an `UpdateStatus` that is not promoted yet. */
export function canaryFields(phase: CanaryPhase, detail: string): Partial<UpdateStatus> {
  const message = `canary ${phase}: ${detail}`;
  return { message, unknownFields: encodeReason(phase, message) };
}

export function canaryPhase(status: UpdateStatus | undefined): CanaryPhase | undefined {
  if (!status) return undefined;
  const { message, unknownFields } = status;
  return decodeReason(CANARY_PHASES, unknownFields, message) ?? canaryPhaseIn(message);
}

/** Returns undefined unless an error keeps the task from starting. */
export function waitReason({ state, err, unknownFields }: TaskStatus): WaitReason | undefined {
  if (err === "" || state >= TaskState.RUNNING) return undefined;
  return decodeReason(WAIT_REASONS, unknownFields, err) ?? waitReasonIn(err, state);
}

/** Returns the `unknownFields` of a status with this text. */
export function encodeReason(
  reason: CanaryPhase | WaitReason | `${string}:${string}`,
  text: string,
): Uint8Array {
  const bytes = Array.from(`${reason} ${checksum(text)}`, (letter) => letter.charCodeAt(0));
  return Uint8Array.of(...TAG, bytes.length, ...bytes);
}

function decodeReason<T>(
  known: readonly T[],
  bytes: Uint8Array | undefined,
  text: string,
): T | undefined {
  const reason = reasonIn(bytes, text);
  return known.find((each) => each === reason);
}

export function reasonIn(bytes: Uint8Array | undefined, text: string): string | undefined {
  if (!bytes || TAG.some((byte, at) => bytes[at] !== byte)) return undefined;
  const [reason, sum] = String.fromCharCode(...bytes.subarray(3, 3 + (bytes[2] ?? 0))).split(" ");
  return Number(sum) === checksum(text) ? reason : undefined;
}

/** Runs for every pending task, so it avoids the bigints of `fnv1a`. */
function checksum(text: string): number {
  let sum = 0;
  for (let at = 0; at < text.length; at++) sum = (sum * 31 + text.charCodeAt(at)) >>> 0;
  return sum;
}
