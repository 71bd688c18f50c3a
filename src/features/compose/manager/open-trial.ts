import type { ReadTx } from "../../../manager/store/store.ts";
import {
  type ProjectRecord,
  type UpdateProjectRequest,
  type Trial,
  type ReleaseDependency,
  makeTrial,
} from "../../../model/generated/types.ts";
import { RESULTS } from "../../../model/projects/releases.ts";
import {
  ownTrialOf,
  isOpenTrial,
  specVersionsOf,
  unprovenServices,
} from "../../../model/projects/trials.ts";
import { servicesOf } from "./rollback-points.ts";
import { isJob } from "../../../manager/orchestrator/mode.ts";
import { isAway } from "../../../manager/orchestrator/health/outages.ts";
import { ASK_LIMIT_MS, isSite, nameOf } from "../core/trial/pages.ts";
import { hasFeature, FEATURES } from "../../../model/node/features.ts";
import {
  declaredDependencies,
  PROJECTS,
} from "../../../manager/replicated-store/records/project-records.ts";
import type { ControlDeps } from "../../../manager/control-api/control-deps.ts";
import { watchStore } from "../../../system/async/watch-store.ts";

/**
 * Returns the trial after a request for new pages. A release that begins opens one, which keeps the
 * pages and the services of an unproven release before it. `earlier` is the record before the request.
 */
export function askedTrial(
  tx: ReadTx,
  earlier: ProjectRecord,
  project: ProjectRecord,
  request: UpdateProjectRequest,
): Trial | undefined {
  const { name, trial, lock } = project;
  const round = (trial?.round ?? 0) + 1;
  if (request.release?.result !== RESULTS.running || ownTrialOf(project))
    return isOpenTrial(trial) ? { ...trial, round } : trial;
  const services = servicesOf(tx, name);
  const changed = unprovenServices(earlier);
  const kept = changed.length > 0 ? earlier.trial : undefined;
  const returnable = isOpenTrial(kept) ? kept.returnable : [];
  const away = services.filter(
    (each) => !isJob(each) && isAway(tx, each) && !returnable.includes(nameOf(each)),
  );
  const site = services.find((each) => isSite(each) && (kept ?? !away.includes(each)));
  if (
    !site ||
    request.release.restored > 0 ||
    !tx.nodes.all().every((each) => hasFeature(each, FEATURES.trials))
  )
    return trial;
  const isRedeclared = ({ service, on }: ReleaseDependency): boolean =>
    request.dependencies.some((each) =>
      [each.service, each.on].every((key) => key === service || key === on),
    );
  return makeTrial({
    release: lock?.release ?? 0,
    phase: "asking",
    round,
    changed,
    returnable,
    pages: kept?.pages ?? {},
    problem: kept?.problem ?? "",
    monitorMs: kept?.monitorMs ?? 0,
    away: away.map(nameOf),
    versions: specVersionsOf(services),
    dependencies: [
      ...request.dependencies,
      ...declaredDependencies(tx, site).filter((each) => !isRedeclared(each)),
    ],
  });
}

/** Waits until the trial has the pages that were asked for. */
export async function answeredTrial(
  { store, clock }: Pick<ControlDeps, "store" | "clock">,
  name: string,
  signal: AbortSignal,
): Promise<Trial | undefined> {
  using changed = watchStore(store, (change) => PROJECTS.keyChangedBy(change) === name);
  const endMs = clock.monotonicMs() + 2 * ASK_LIMIT_MS;
  for (;;) {
    const trial = store.view((tx) => PROJECTS.get(tx, name)?.trial);
    const ms = endMs - clock.monotonicMs();
    if (!isOpenTrial(trial) || trial.answeredRound === trial.round || ms <= 0 || signal.aborted)
      return trial;
    await changed.wait(signal, { clock, ms });
  }
}
