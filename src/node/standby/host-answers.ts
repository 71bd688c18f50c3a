import { joinHostPort, portOf } from "../../base/notation/host-port.ts";
import type { ManagerDeps } from "../manager/manager-deps.ts";

/** Probes the address of the node's last session. Ports are not stored, so this manager's is assumed. */
export async function hostAnswers(
  {
    store,
    advertiseAddress,
    probeHost,
  }: Pick<ManagerDeps, "store" | "advertiseAddress" | "probeHost">,
  nodeId: string,
  signal: AbortSignal,
): Promise<boolean> {
  const nodes = store.view((tx) => tx.nodes.all());
  const host = nodes.find(({ id }) => id === nodeId)?.status.addr ?? "";
  // At a shared address, a NAT or the host's replacement would answer.
  if (host === "" || nodes.some(({ id, status }) => id !== nodeId && status.addr === host))
    return false;
  return probeHost?.(joinHostPort(host, portOf(advertiseAddress)), signal) ?? false;
}
