import { isUp } from "../../model/node/condition.ts";
import type { Node } from "../engine-api/node.ts";
import type { Task } from "../engine-api/task.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import type { EngineClient } from "./client.ts";
import { LABELS } from "../../model/labels/table.ts";
import { listNames } from "../../base/text.ts";

/**
 * Returns a warning if the nodes of overlay tasks use different IP versions for their tunnels.
 * The managers represent the rest of the cluster, which may be too large to list.
 */
export async function mixedFamiliesWarning(
  client: EngineClient,
  tasks: readonly Task[],
  nodes: readonly Node[],
): Promise<string | undefined> {
  const ids = new Set(tasks.filter(usesOverlay).map((task) => task.NodeID));
  const used = nodes.filter((node) => ids.has(node.ID));
  if (used.length === 0) return undefined;
  const managers = await client.get<Node[]>("/nodes", {
    filters: filterQuery([["role", "manager"]]),
  });
  const ready = [...used, ...managers].filter(isUp);
  const ipv4 = ready.filter((node) => addressOf(node).includes("."));
  const ipv6 = ready.filter((node) => addressOf(node).includes(":"));
  if (ipv4.length === 0 || ipv6.length === 0) return undefined;
  return (
    `WARNING: overlay networks do not connect nodes that use IPv4 (${namesOf(ipv4)}) with nodes that use IPv6 (${namesOf(ipv6)}): ` +
    "join one group again with a --data-path-addr of the other IP version"
  );
}

function usesOverlay({ DesiredState, NetworksAttachments = [] }: Task): boolean {
  return (
    DesiredState === "running" &&
    NetworksAttachments.some(({ Network }) => Network?.DriverState?.Name === "overlay")
  );
}

function addressOf({ Description, Status }: Node): string {
  return LABELS.dataPathAddress.read(Description.Engine?.Labels) ?? Status.Addr ?? "";
}

function namesOf(nodes: readonly Node[]): string {
  return listNames([...new Set(nodes.map((node) => node.Description.Hostname ?? node.ID))].sort());
}
