import { LABELS } from "../../../model/labels/table.ts";
import { takesTasks } from "../../../model/node/condition.ts";
import { isDrainedByUser } from "../../../model/node/hold.ts";
import { plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { takesRoom, type KeptRoom } from "../../../scheduler/kept-room.ts";
import { replicasBeside } from "./followers.ts";
import { standbyRecordOf } from "./standby.ts";
import { currentHome, settingOf, type VolumeView } from "./volume-view.ts";

export interface VolumeRoom extends KeptRoom {
  readonly isHome: boolean;
}

/**
 * Returns the room that services with a standby need there. They also keep it on the home, because a
 * promoted standby is the home before their tasks reach the scheduler.
 */
export function keptRooms(view: VolumeView): readonly VolumeRoom[] {
  const services = view.services.all();
  const labelled = new Set(
    services.flatMap(({ spec }) =>
      LABELS.standby.isSet(spec.annotations.labels) ? plainVolumeNamesOf(spec.task) : [],
    ),
  );
  if (labelled.size === 0) return [];
  return services.flatMap((service) => {
    const names = plainVolumeNamesOf(service.spec.task);
    const home = names
      .flatMap((name) => currentHome(view, name) ?? [])
      .find(({ name, standbyId }) => labelled.has(name) || standbyId !== "");
    if (!home || settingOf(view, service) === "any") return [];
    const tasks = replicasBeside(service, names);
    if (!tasks.some(takesRoom)) return [];
    const [node, standby] = [view.nodes.get(home.nodeId), standbyRecordOf(view, home.name)];
    const own = { nodeId: home.nodeId, tasks, isFirm: true, isHome: true };
    if (!standby?.nodeId || standby.nodeId === home.nodeId) return [own];
    const isLeaving = !node || !takesTasks(node) || isDrainedByUser(node) || !!home.hold;
    const isFirm = isLeaving && standby.names.includes(home.name);
    return [own, { nodeId: standby.nodeId, tasks, isFirm, isHome: false }];
  });
}
