import type { Result } from "../../../base/result.ts";
import { mountsBeside, planMove, type MovePlan, type UsesByName } from "./move-plan.ts";
import { misfitCount, replicasOf } from "./pool-sharing.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

/** Like `planMove`, but takes the rest of a project's pool along if its services can run on the target, or "" for any. */
export function planPoolMove(
  view: VolumeView,
  uses: UsesByName,
  name: string,
  targetId: string,
): Result<MovePlan, string> {
  const [alone, home] = [planMove(view, uses, name), currentHome(view, name)];
  if (!alone.ok || !home?.standbyId || alone.value.services.length === 0) return alone;
  const mates = view.homes
    .all()
    .filter((each) => each.standbyId === home.standbyId && !alone.value.names.includes(each.name))
    .flatMap(({ name: mate }) =>
      mountsBeside(view, mate, uses.get(mate) ?? []).map(([service]) => ({ mate, service })),
    );
  if (mates.length === 0) return alone;
  const tasks = replicasOf([
    ...new Set([...alone.value.services, ...mates.map(({ service }) => service)]),
  ]);
  const fits = view.nodes
    .all()
    .some(
      (node) =>
        (targetId === "" ? node.id !== home.nodeId : node.id === targetId) &&
        misfitCount(view, node, tasks) === 0,
    );
  return fits
    ? planMove(
        view,
        uses,
        name,
        mates.map(({ mate }) => mate),
      )
    : alone;
}
