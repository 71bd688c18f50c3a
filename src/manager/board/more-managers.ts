import { compareNames } from "../../model/board/text.ts";
import { LABELS } from "../../model/labels/table.ts";
import { nodeArgument } from "../../model/node/node-name.ts";
import { isReady } from "../../scheduler/filters.ts";
import type { ReadTx } from "../store/store.ts";

/** The fewest managers that keep their quorum when one fails. */
export const SAFE_MANAGERS = 3;

/** Returns the command that brings a cluster with fewer managers to three. */
export function moreManagersCommand(tx: ReadTx, managerIds: readonly string[]): string {
  const missing = SAFE_MANAGERS - managerIds.length;
  const workers = tx.nodes
    .all()
    .filter((node) => isReady(node) && !managerIds.includes(node.id))
    .filter(({ spec }) => LABELS.mayManage.read(spec.annotations.labels) !== "false")
    .map(({ id }) => nodeArgument(tx, id))
    .sort(compareNames);
  const hosts = ["root@HOST", "root@OTHER"].slice(0, missing - workers.length);
  return workers.length >= missing
    ? `skein node promote ${workers.slice(0, missing).join(" ")}`
    : `skein node add ${hosts.join(" ")}`;
}
