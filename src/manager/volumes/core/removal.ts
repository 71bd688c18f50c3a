import { err, ok, type Result } from "../../../base/result.ts";
import type {
  RemoveVolumeCopiesRequest,
  VolumeCopy,
  VolumeSummary,
} from "../../../model/generated/types.ts";
import { mountsOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { isActive } from "../../../scheduler/node-info.ts";
import type { VolumeUse } from "./copies.ts";
import { sourceOf } from "./move-plan.ts";
import { unreachableProblem } from "./problems.ts";
import { summaryOf } from "./summaries.ts";
import { currentHome, hasCopy, isExternal, isMarked, type VolumeView } from "./volume-view.ts";
import { isRecreated } from "./identity.ts";
import { directoryPath } from "./directories.ts";

export interface Removal {
  /** The home comes last, so that an interruption never leaves only stale copies. */
  readonly copies: readonly VolumeCopy[];
  /** True if no copy stays. The name is then free for a new volume. */
  readonly isComplete: boolean;
}

export function planRemoval(
  view: VolumeView,
  { name, nodeId, onlySuperseded, keepsData }: RemoveVolumeCopiesRequest,
  uses: readonly VolumeUse[],
): Result<Removal, string> {
  const summary = summaryOf(view, name, uses);
  const all = summary.copies.toReversed();
  const selected = all.filter(
    (copy) =>
      (nodeId === "" || copy.nodeId === nodeId) && (!onlySuperseded || copy.role === "superseded"),
  );
  if (selected.length === 0 && nodeId !== "")
    return err(`that node has no ${onlySuperseded ? "superseded " : ""}copy of volume ${name}`);
  const doubt = onlySuperseded && nodeId === "" ? doubtOf(view, name, uses) : undefined;
  if (doubt !== undefined)
    return err(
      `the superseded copies may be the only good ones, so name each with --node: ${doubt}`,
    );
  const isComplete = selected.length === all.length && !onlySuperseded;
  const current = all.find(({ role }) => role === "home" || role === "missing");
  const mayBeNeeded = selected.some(
    (copy) =>
      (current ? copy === current : copy.role === "other") && !isMarked(view, copy.nodeId, name),
  );
  // Its services wait until it is gone, and then use an external volume or a directory.
  const isStray =
    (nodeId !== "" && !current && isExternal(view, name)) || hidesDirectory(view, name, uses);
  const user = userOf(
    view,
    name,
    uses,
    (mayBeNeeded || isComplete) && !isStray ? undefined : selected,
  );
  if (user !== undefined)
    return err(`volume ${name} is in use by ${user}: remove that service or its mount first`);
  const copies = selected.filter(({ role }) => role !== "missing" || isRecreated(view, name));
  for (const { nodeId: id } of copies) {
    const node = view.nodes.get(id);
    const problem = node && unreachableProblem(view, node);
    if (problem !== undefined) return err(`cannot remove volume ${name}: ${problem}`);
  }
  const existing = copies.filter((copy) => hasCopy(view, copy.nodeId, name) !== false);
  const problem = isComplete
    ? keepsData && lastCopyProblem(summary)
    : staleFilesProblem(view, name, existing);
  return problem ? err(problem) : ok({ copies: existing, isComplete });
}

/** `down -v` keeps the data of a home, so it must not delete the standby of a lost one. */
function lastCopyProblem({ name, copies, standby }: VolumeSummary): string | undefined {
  if (!standby?.copiedMs || !copies.some(({ role }) => role === "missing")) return undefined;
  return `volume ${name} has lost its home, so its last copy is the standby on ${standby.hostname}. To keep that for a day, run "skein volume failover ${name}" first. To delete it, run "skein volume rm ${name}"`;
}

/** Only its record keeps other projects off a directory's outdated files. */
function staleFilesProblem(
  view: VolumeView,
  name: string,
  copies: readonly VolumeCopy[],
): string | undefined {
  const path = directoryPath(view, name);
  const hosts = copies.flatMap(({ role, hostname }) => (role === "superseded" ? hostname : []));
  if (path === "" || hosts.length === 0 || !currentHome(view, name)) return undefined;
  return `${name} is a directory, whose files no command deletes: first delete or rename ${path} on ${hosts.join(", ")}, unless it is shared storage`;
}

/** True for a volume whose name all services now use for a directory. */
function hidesDirectory(view: VolumeView, name: string, uses: readonly VolumeUse[]): boolean {
  const isMounted = view.services
    .all()
    .some(({ spec }) => mountsOf(spec.task).some(({ source }) => source === name));
  return (
    view.homes.get(name)?.path === "" && !isMounted && uses.some(({ path }) => path !== undefined)
  );
}

/** Says why the copy that stays may not have the data. A volume that was given up has no such copy. */
function doubtOf(view: VolumeView, name: string, uses: readonly VolumeUse[]): string | undefined {
  const home = view.homes.get(name);
  if (home && (home.nodeId === "" || !home.isCreated)) return undefined;
  const source = sourceOf(view, name, uses);
  return source.ok ? undefined : source.error;
}

/** Returns a service that needs the volume, or only one with an unfinished task on one of `copies`. */
function userOf(
  view: VolumeView,
  name: string,
  uses: readonly VolumeUse[],
  copies: readonly VolumeCopy[] | undefined,
): string | undefined {
  const use = uses.find(
    ({ task }) =>
      isActive(task) &&
      (!copies ||
        (!isTerminal(task.status.state) && copies.some(({ nodeId }) => nodeId === task.nodeId))),
  );
  const idle = copies
    ? undefined
    : view.services.all().find(({ spec }) => plainVolumeNamesOf(spec.task).includes(name));
  return (use?.service ?? idle)?.spec.annotations.name;
}
