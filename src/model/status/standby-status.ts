import { bytesText } from "../board/text.ts";
import { durationText } from "../duration-text.ts";
import type { Failover, StandbyStatus } from "../generated/types.ts";
import { instantText } from "../time.ts";

export const STANDBY_KIND = "skein.v1.Standby";
/** `volume failover` waits no longer for the home's last writes. */
export const LAST_WRITES_MS = 20_000;

/** Names the standby's node and the age of its copy, as in "host2 (4s old)". */
export function standbyText(status: StandbyStatus, nowMs: number): string {
  const { state, hostname, copiedMs, damage, difference, isAhead } = status;
  if (state === "missing" || state === "local") return "none";
  if (state === "copying") return `${hostname} (first copy)`;
  if (damage !== "") return `${hostname} (damaged)`;
  if (isAhead) return `${hostname} (ahead of the home)`;
  if (difference === "contents") return `${hostname} (differs)`;
  return `${hostname} (${wholeSeconds(nowMs - copiedMs)} old)`;
}

/** Describes a standby that has no problem. */
export function standbySentence(
  name: string,
  { state, mode, hostname, copiedMs, comparedMs, progress }: StandbyStatus,
): string {
  if (progress?.step === "pooling") return `volume ${name} is being copied into or out of its pool`;
  if (state === "local") return `volume ${name} has a pool for its history, and no standby`;
  if (state === "missing")
    return `volume ${name} gets its ${mode === "history" ? "history" : "standby"} once its services have run undisturbed for a moment`;
  if (state === "copying")
    return `volume ${name} is being copied to its standby on ${hostname} for the first time`;
  const way =
    mode === "auto" ? "takes over by itself" : `takes over with "skein volume failover ${name}"`;
  const replacement = replacementOf({ progress });
  const match =
    comparedMs > 0 ? `. Its files matched the home's at ${instantText(comparedMs)}` : "";
  return `volume ${name} has a standby on ${hostname} with the writes until ${instantText(copiedMs)}, which ${way}${match}${replacement && `. ${replacement}`}`;
}

export function unprotectedText(name: string, sinceMs: number): string {
  return (
    `volume ${name} has confirmed writes that no standby has, since ${instantText(sinceMs)}. ` +
    `It fails over only on a command until a standby has caught up`
  );
}

/** Returns "" for rounds that are quick. */
export function slowRepliesText(name: string, roundMs: number): string {
  if (roundMs === 0) return "";
  return `each form waits for a copy of volume ${name}, and the last one took ${wholeSeconds(roundMs)}: the network or a disk is too slow for the writes`;
}

/** Returns the problem, unless that is only that replies are unprotected, as during a first copy. */
export function faultOf(name: string, { problem, unprotectedMs }: StandbyStatus): string {
  return unprotectedMs > 0 && problem === unprotectedText(name, unprotectedMs) ? "" : problem;
}

/** Describes the copy to a successor, or returns "". */
export function replacementOf({ progress }: Pick<StandbyStatus, "progress">): string {
  if (progress?.step !== "replacing") return "";
  const { hostname, bytes, totalBytes } = progress;
  return `${hostname} is receiving a copy to replace it (${bytesText(bytes)} of about ${bytesText(Math.max(bytes, totalBytes))})`;
}

export function failoverText(name: string, failover: Failover): string {
  const copy = failover.keptAs === "" ? "its superseded copy" : `volume ${failover.keptAs}`;
  return `volume ${name} failed over at ${instantText(failover.atMs)}, and writes ${lossText(failover, copy)}`;
}

/** True if the former home had shut down, and sent its last writes. */
export function isLossless({ atMs, lostSinceMs }: Failover): boolean {
  return atMs > 0 && lostSinceMs === atMs;
}

export const EXCEPT_CONFIRMED = "except those of confirmed replies";

/** Completes "writes". `copy` names the former home's data. */
export function lossText(failover: Failover, copy: string): string {
  const { lostSinceMs, hostname, wasOutdated } = failover;
  if (isLossless(failover))
    return `were not lost: ${hostname} sent the last ones before it shut down`;
  const since = `since ${instantText(lostSinceMs)}${failover.keepsConfirmed ? `, ${EXCEPT_CONFIRMED},` : ""}`;
  return wasOutdated
    ? `${since} are lost: ${copy} on ${hostname} came from an older disk`
    : `${since} are only in ${copy} on ${hostname}`;
}

export function wholeSeconds(ms: number): string {
  return durationText(Math.max(1, Math.ceil(ms / 1000)) * 1000);
}

/** A running task gets its gate within three renewals of its lease. One without a gate after this time gets none. */
export const GATE_SETUP_MS = 8_000;
