import { findProxy, isProxy } from "../../../model/proxy/proxy-service.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import { isLive } from "../../orchestrator/task-order.ts";
import type { ReadTx } from "../../store/store.ts";
import type { ControlDeps } from "../control-deps.ts";

/** Below the 20 s after which the HTTP API gives a call up. */
const LEAVE_LIMIT_MS = 17_000;

/**
 * Waits while only the proxy is on the network, which it leaves soon after the last route. Clients
 * remove a stack's networks right after its services, and Docker's does not retry.
 */
export async function untilProxyLeft(
  { store, clock }: Pick<ControlDeps, "store" | "clock">,
  networkId: string,
  signal: AbortSignal,
): Promise<void> {
  using changed = watchStore(store, () => true);
  const endMs = clock.monotonicMs() + LEAVE_LIMIT_MS;
  while (!signal.aborted && store.view((tx) => hasOnlyProxy(tx, networkId))) {
    const ms = endMs - clock.monotonicMs();
    if (ms <= 0) return;
    await changed.wait(signal, { clock, ms });
  }
}

/** Counts stopping proxies, because a new network may get the same subnet. */
function hasOnlyProxy(tx: ReadTx, networkId: string): boolean {
  const services = tx.services.using("network", networkId);
  if (services.length > 0) return services.every(({ spec }) => isProxy(spec.annotations));
  const leaving = tx.tasks
    .ofService(findProxy(tx.services)?.id ?? "")
    .filter(({ networks }) =>
      networks.some(({ network }) => network.id === networkId && !network.spec.ingress),
    );
  return [...tx.tasks.using("network", networkId), ...leaving].some(
    (task) => isProxy(task.serviceAnnotations) && isLive(task),
  );
}
