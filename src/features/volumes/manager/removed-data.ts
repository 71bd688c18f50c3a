import { factsOf } from "../../../manager/access/deployer-facts.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { canKeep } from "../../../manager/volumes/core/removed-data.ts";
import { REMOVED_DATA, volumeView } from "../../../manager/volumes/volume-records.ts";
import { isPreviewVolume } from "../../../model/access/rules/volume-rules.ts";
import { makePoolOrder, type Node } from "../../../model/generated/types.ts";
import { replacedName } from "../../../model/task/replaced-name.ts";
import { newId } from "../../../system/entropy.ts";
import type { CommandCall } from "./command-call.ts";

/** Nothing is kept of a preview, so that its name is free again after its removal. */
export function mayKeepData(tx: ReadTx, nodeId: string, name: string): boolean {
  return canKeep(volumeView(tx), nodeId, name) && !isPreviewVolume(factsOf(tx), name);
}

/** Makes the volume a leftover, and returns its new name. The node derives that from the order's ID. */
export async function keepData(call: CommandCall, node: Node, name: string): Promise<string> {
  const id = newId(call.entropy);
  const removedMs = Math.floor(call.clock.wallMs());
  const data = { name: replacedName(name, id), nodeId: node.id, removedMs };
  await call.update((tx) => REMOVED_DATA.put(tx, data.name, data));
  const order = { id, action: "pool-vacate", names: [name], pool: makePoolOrder() } as const;
  await call.relay.call(node, order, call.signal);
  return data.name;
}
