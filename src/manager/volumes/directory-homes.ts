import { type WriteTx, MAX_WRITES } from "../store/store.ts";
import { GATES, gateRefusal, gatedNode } from "../../model/node/feature-gate.ts";
import { labelledHomes } from "./core/directories.ts";
import { VOLUME_HOMES, volumeView } from "./volume-records.ts";

/** Records the homes that node labels state. Returns true if more remain. */
export function adoptDirectories(tx: WriteTx): boolean {
  const homes = labelledHomes(volumeView(tx));
  // An older leader would take such a record for that of a volume.
  if (homes.length === 0 || gateRefusal(GATES.dataGroups, tx.nodes.all().map(gatedNode)))
    return false;
  for (const home of homes.slice(0, MAX_WRITES)) VOLUME_HOMES.put(tx, home.name, home);
  return homes.length > MAX_WRITES;
}
