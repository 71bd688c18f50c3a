import { errorCodeOf, ignoreNotFound, messageOf } from "../../base/errors.ts";
import type { Task } from "../../model/generated/types.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import type { Context } from "../../system/context.ts";
import { isTemporary } from "../../worker/engine/engine.ts";
import type { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import {
  KEEP_UNUSED_MS,
  imageIdentity,
  removalOrder,
  withUse,
} from "../../model/disks/pulled-images.ts";
import type { PullLedger } from "./pull-ledger.ts";

export interface RemovalDeps extends Pick<Context, "clock" | "log"> {
  readonly http: DockerHttp;
  readonly ledger: PullLedger;
  /** Asks a manager which of the references the cluster needs. */
  readonly needed: (
    references: readonly string[],
    signal: AbortSignal,
  ) => Promise<readonly string[]>;
  readonly tasks: () => readonly Task[];
  readonly isShortOfSpace: () => Promise<boolean>;
}

/** Removes the pulled images that have long been unused, and more while the engine's disk is short. */
export async function removeOldImages(deps: RemovalDeps, signal: AbortSignal): Promise<void> {
  const { http, ledger, clock } = deps;
  const { records } = ledger;
  const known = [...records.values()];
  const listing = await ledger.list(signal);
  const referencesOf = (id: string): readonly string[] => [...(listing.get(id) ?? []), id];
  const needed = await deps.needed(
    known.flatMap(({ id }) => referencesOf(id)),
    signal,
  );
  const containers = await http.call({ path: "/containers/json?all=true" }, signal);
  const used = new Set([...needed, ...containers.items().map((each) => each.at("ImageID").text())]);
  // A pull, or the user, may replace a record during any wait.
  for (const record of known.filter((each) => each === records.get(each.id))) {
    const { id, names } = record;
    const isKept = referencesOf(id).some(
      (each) => used.has(each) || ![id, ...names].includes(each),
    );
    if (listing.has(id)) records.set(id, withUse(record, isKept, clock.wallMs()));
    else records.delete(id);
  }
  for (const record of removalOrder(records.values())) {
    const isExpired = clock.wallMs() - record.unusedSinceMs >= KEEP_UNUSED_MS;
    if (!isExpired && !(await deps.isShortOfSpace())) break;
    const references = referencesOf(record.id);
    if (record !== records.get(record.id) || isAssigned(deps.tasks(), references)) continue;
    if (await remove(deps, references, signal)) records.delete(record.id);
  }
  await ledger.save();
}

/** Covers a task that has arrived since the manager's answer. */
function isAssigned(tasks: readonly Task[], references: readonly string[]): boolean {
  const identities = references.map(imageIdentity);
  return tasks.some(
    ({ spec, status }) =>
      !isTerminal(status.state) && identities.includes(imageIdentity(spec.container?.image ?? "")),
  );
}

/** Never forces, so the engine keeps an image that a container or a child image uses. */
async function remove(
  { http, log }: RemovalDeps,
  references: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const [image = ""] = references;
  try {
    for (const reference of references) {
      const path = `/images/${encodeURIComponent(reference)}?noprune=true`;
      await http.call({ method: "DELETE", path }, signal).catch(ignoreNotFound);
    }
    log.info("removed an unused image", { image });
    return true;
  } catch (error) {
    if (signal.aborted || isTemporary(error)) throw error;
    if (errorCodeOf(error) !== "alreadyExists")
      log.warn("cannot remove an unused image", { image, reason: messageOf(error) });
    return false;
  }
}
