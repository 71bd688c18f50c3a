import { outageOf } from "../../../../manager/orchestrator/health/service-outage.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import {
  makeFindListenersRequest,
  type Service,
  type Task,
} from "../../../../model/generated/types.ts";
import { isLoopback } from "../../../../model/node/listeners.ts";
import { isProbed } from "../../../../model/proxy/probes.ts";
import { redirectOf, routeName, routesOf } from "../../../../model/proxy/routes.ts";
import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import { probeSite, type SiteProbeDeps } from "../checks/probe-site.ts";
import { createdAtMs, newestOf } from "../../../../manager/orchestrator/task-order.ts";
import { SITE_CHECKS } from "../../../../manager/replicated-store/records/site-checks.ts";
import { ANSWERS, answerOf, readinessOf } from "../../../../model/task/readiness.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { ABSENCE_LIMIT_MS } from "./absences.ts";
import { answers } from "../../../../manager/orchestrator/health/outages.ts";

/** Longest wait for a service that crashes or never listens, or for a page that did not work before. */
const GRACE_MS = 20_000;
/** A database accepts connections a moment before it accepts queries. */
const MARGIN_MS = 1000;
const POLL_MS = 100;
const PROBE_MS = { deadline: 10_000, pause: 500 };

export interface ReturnDeps extends Pick<LeaderDeps, "store" | "clock"> {
  /** If absent, a site is back once its tasks run. */
  readonly probes: SiteProbeDeps | undefined;
}

/** State of the site's page before its absence. "unknown" includes a page that never works, such as the root of some APIs. */
export type PagePast = "worked" | "broken" | "unknown";

/** Call it when the site's absence begins: a slow start is also recorded as a fault. */
export function pagePastOf(tx: ReadTx, { id, spec }: Service): PagePast {
  const hasWorked = (task: Task): boolean =>
    readinessOf(task).probes.some((each) => answerOf(task, each) >= ANSWERS.works);
  if (!tx.tasks.ofService(id).some(hasWorked)) return "unknown";
  return routesOf(spec).some((each) => SITE_CHECKS.get(tx, routeName(each))?.fault)
    ? "broken"
    : "worked";
}

/** Resolves once the services that were away run and listen, and the site's page works. Also at a limit, or if `signal` aborts. */
export async function untilReturned(
  { store, clock, probes }: ReturnDeps,
  siteId: string,
  absentIds: readonly string[],
  past: PagePast,
  outer: AbortSignal,
): Promise<void> {
  const tasksOf = (id: string): readonly Task[] => store.view((tx) => tx.tasks.ofService(id));
  const allRun = (): boolean =>
    store.view((tx) =>
      absentIds.flatMap((id) => tx.services.get(id) ?? []).every((each) => !outageOf(tx, each)),
    );
  const newest = past === "worked" ? newestOf(absentIds.flatMap(tasksOf)) : undefined;
  const ageMs = newest ? Math.max(0, clock.wallMs() - createdAtMs(newest)) : Infinity;
  const graceEndMs = clock.monotonicMs() + GRACE_MS;
  const isLate = (): boolean => clock.monotonicMs() >= graceEndMs;
  const isOwn = absentIds.every((id) => id === siteId);
  await withDeadline(clock, Math.max(GRACE_MS, ABSENCE_LIMIT_MS - ageMs), outer, async (signal) => {
    const until = async (pauseMs: number, isDone: () => Promise<boolean>): Promise<void> => {
      while (!signal.aborted && !(await isDone())) await clock.sleep(pauseMs, signal);
    };
    await until(POLL_MS, async () => allRun() || isLate());
    if (!probes) return;
    await until(2 * POLL_MS, async () => {
      if (isLate()) return true;
      const taskIds = store.view((tx) =>
        absentIds.flatMap(
          (id) => tx.tasks.ofService(id).find((task) => answers(tx, task))?.id ?? [],
        ),
      );
      const request = makeFindListenersRequest({ taskIds });
      const { namespaces } = await probes.findListeners(request, signal);
      return namespaces.every((each) => !each.containerId || !each.listeners.every(isLoopback));
    });
    if (isOwn && past === "unknown") return;
    if (!isOwn) await clock.sleep(MARGIN_MS, signal);
    await until(PROBE_MS.pause, async () => {
      const service = store.view((tx) => tx.services.get(siteId));
      if (!service || !isProbed(service.spec) || (isLate() && !allRun())) return true;
      const route = routesOf(service.spec).find(({ host }) => !redirectOf(service.spec, host));
      const probe = route && { service, route, deadlineMs: PROBE_MS.deadline, turn: 0 };
      return !probe || (await probeSite(probes, probe, signal)).kind !== "failed";
    });
  });
}
