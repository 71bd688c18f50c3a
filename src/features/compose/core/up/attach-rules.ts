import type { Exit, ServiceRun } from "./exits.ts";
import { dependenciesOn, type Services } from "./order.ts";
import { ownerOf } from "./pre-start-jobs.ts";

export interface AttachChoices {
  readonly abortOnFailure?: boolean;
  readonly exitCodeFrom?: string;
  readonly attach?: readonly string[];
  readonly noAttach?: readonly string[];
  readonly attachDependencies?: boolean;
}

/** The request of an attached `up`. */
export interface Attachment extends AttachChoices {
  readonly services: Services;
  /** The services on the command line. Empty for all. */
  readonly named: readonly string[];
  /** The named services with their dependencies. */
  readonly selected: ReadonlySet<string>;
}

export function printsLogs(attachment: Attachment, key: string): boolean {
  const { services, attach, noAttach = [], attachDependencies = false } = attachment;
  const owner = ownerOf(key);
  const isWanted = services.get(owner)?.attach !== false;
  const isDefault = isWanted && (attachDependencies || isWatched(attachment, owner));
  return (attach?.includes(owner) ?? isDefault) && !noAttach.includes(owner);
}

/** A step that others wait for is meant to end. If a `pre_start` step fails, so does the deployment. */
export function aborts(attachment: Attachment, { key, code }: Exit): boolean {
  const { services, selected, abortOnFailure, exitCodeFrom } = attachment;
  if (!selected.has(key) || !isWatched(attachment, key)) return false;
  if (code !== 0 || abortOnFailure === true) return code !== 0;
  const isAwaited = dependenciesOn(services, key).some(
    ({ condition }) => condition === "service_completed_successfully",
  );
  return !isAwaited || key === exitCodeFrom;
}

/** As in Compose, the dependencies of named services keep running. */
export function stopsAtEnd(attachment: Attachment, key: string): boolean {
  return isWatched(attachment, ownerOf(key));
}

export function hasWatchedTask(attachment: Attachment, runs: readonly ServiceRun[]): boolean {
  return runs.some(
    ({ key, tasks }) => isWatched(attachment, key) && tasks.some(({ isLive }) => isLive),
  );
}

function isWatched({ named, exitCodeFrom }: Attachment, key: string): boolean {
  return named.length === 0 || named.includes(key) || key === exitCodeFrom;
}
