// A conversion that is a step of a cutover begins while the services run, and waits between its two passes.
import { CUTOVERS } from "../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import { plannedRequestOf, sharedPoolOn } from "../../../manager/volumes/core/new-pools.ts";
import { sharingObstacle } from "../../../manager/volumes/core/pool-sharing.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import { type VolumeView, currentHome } from "../../../manager/volumes/core/volume-view.ts";
import type { ConvertRequest, Cutover } from "../../../model/generated/types.ts";
import { isChangingData } from "../../../model/projects/cutovers.ts";
import { convertedNames } from "../../../model/task/origins.ts";
import { type CommandCall, untilStored } from "./command-call.ts";

export function cutoverWith(tx: ReadTx, name: string): Cutover | undefined {
  return CUTOVERS.keys(tx)
    .flatMap((project) => CUTOVERS.get(tx, project) ?? [])
    .find(
      (each) => isChangingData(each) && each.steps.some(({ convert }) => convert?.name === name),
    );
}

/** Waits until the services have stopped, and the earlier steps are done. */
export function untilTurn(
  store: CommandCall["store"],
  cutover: Cutover,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const isDue = (tx: ReadTx): boolean => {
    const now = CUTOVERS.get(tx, cutover.name);
    if (now?.id !== cutover.id || !isChangingData(now))
      precondition(`the deployment of ${cutover.name} has ended: run "skein up" again`);
    return (
      now.phase === "moving" && now.steps.find(({ isDone }) => !isDone)?.convert?.name === name
    );
  };
  return untilStored(store, isDue, signal);
}

/** Returns the pool of the services' other volumes, that of their project, or a new one that the steps share. */
export function conversionPoolOf(
  view: VolumeView,
  cutover: Cutover,
  { name, nodeId }: ConvertRequest,
): string {
  const requestOf = (sources: readonly string[]): ReturnType<typeof plannedRequestOf> =>
    plannedRequestOf(
      view,
      cutover.name,
      sources.flatMap((each) => [each, ...convertedNames(each)]),
    );
  const request = requestOf([name]);
  const existing =
    request.volumes
      .filter((each) => currentHome(view, each)?.nodeId === nodeId)
      .map((each) => poolOn(view, nodeId, each))
      .find(Boolean) ?? sharedPoolOn(view, request, nodeId);
  if (existing !== undefined) return existing;
  const pools = new Map<string, readonly string[]>();
  for (const [index, { convert }] of cutover.steps.entries()) {
    if (convert?.nodeId !== nodeId || !["", "pooled"].includes(convert.form)) continue;
    const { mode, own } = requestOf([convert.name]);
    const [id = `${cutover.id}${index}`, names = []] =
      [...pools].find(([, directories]) => {
        const present = requestOf(directories);
        return present.mode === mode && !sharingObstacle(view, nodeId, present.own, own);
      }) ?? [];
    if (convert.name === name) return id;
    pools.set(id, [...names, convert.name]);
  }
  return precondition(`${name} has moved: run "skein up" again`);
}
