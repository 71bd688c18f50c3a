import { outageOf, works } from "../../../../manager/board/outages/service-outage.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import type { Service } from "../../../../model/generated/types.ts";
import { isLoopback } from "../../../../model/node/listeners.ts";
import { isProbed } from "../../../../model/proxy/probes.ts";
import { redirectOf, routesOf } from "../../../../model/proxy/routes.ts";
import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import { probeSite, type SiteProbeDeps } from "../checks/probe-site.ts";

/** A database accepts connections a moment before it accepts queries. */
const MARGIN_MS = 1000;
const POLL_MS = 100;
const PROBE_MS = { deadline: 5000, pause: 500 };

export interface ReturnDeps extends Pick<LeaderDeps, "store" | "clock"> {
  /** If absent, a site is back once its tasks run. */
  readonly probes: SiteProbeDeps | undefined;
}

/** Resolves once the services that were away run and listen, and the site's page works. Also if `signal` aborts. */
export async function untilReturned(
  { store, clock, probes }: ReturnDeps,
  siteId: string,
  absentIds: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const until = async (
    isDone: () => boolean | Promise<boolean>,
    pauseMs: number,
  ): Promise<void> => {
    while (!signal.aborted && !(await isDone())) await clock.sleep(pauseMs, signal);
  };
  const services = (tx: ReadTx): readonly Service[] =>
    absentIds.flatMap((id) => tx.services.get(id) ?? []);
  await until(() => store.view((tx) => services(tx).every((each) => !outageOf(tx, each))), POLL_MS);
  if (!probes) return;
  await until(async () => {
    const taskIds = store.view((tx) =>
      absentIds.flatMap((id) => tx.tasks.ofService(id).find((task) => works(tx, task))?.id ?? []),
    );
    const { namespaces } = await probes.findListeners({ hostPorts: [], taskIds }, signal);
    return namespaces.every(
      ({ containerId, listeners }) =>
        containerId === "" || listeners.some((each) => !isLoopback(each)),
    );
  }, 2 * POLL_MS);
  // A project's new task has already answered for itself.
  if (absentIds.every((id) => id === siteId)) return;
  await clock.sleep(MARGIN_MS, signal);
  await until(async () => {
    const service = store.view((tx) => tx.services.get(siteId));
    const [route] = routesOf(service?.spec).filter(
      ({ host }) => service && redirectOf(service.spec, host) === undefined,
    );
    if (!service || !route || !isProbed(service.spec)) return true;
    const probe = { service, route, deadlineMs: PROBE_MS.deadline, turn: 0 };
    return (await probeSite(probes, probe, signal)).kind !== "failed";
  }, PROBE_MS.pause);
}
