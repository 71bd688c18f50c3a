// The parts of the board's facts that `status` and `explain` show to a deployer. It may read other
// projects' names and states, but neither their output nor the errors of backups.

import { isInStacks } from "../../model/access/rules/scope.ts";
import type { BoardVolumes } from "../../model/board/details.ts";
import type { Consequence, Overview, Problem } from "../../model/board/messages.ts";
import { allProblems, isAboutProject } from "../../model/board/problem-text.ts";
import type { TimelineEntry } from "../../model/board/timeline.ts";
import { findProxy } from "../../model/proxy/proxy-service.ts";
import { namedVolumesOf } from "../../model/task/named-volumes.ts";
import type { ReadTx } from "../store/store.ts";
import { leadText } from "./outages/lead.ts";
import { NO_LEADER_KEY } from "./problems/cluster-problems.ts";

const FOR_ADMINS = 'This needs an admin, to whom "skein status" shows the steps.';

export interface DeployerScope {
  readonly stacks: readonly string[];
  readonly serviceIds: ReadonlySet<string>;
  readonly volumes: ReadonlySet<string>;
  readonly proxyId: string | undefined;
}

export function scopeOf(tx: ReadTx, stacks: readonly string[]): DeployerScope {
  const ids = tx.services
    .all()
    .flatMap(({ id, spec }) => (isInStacks(stacks, spec.annotations) ? id : []));
  const mounts = ids
    .flatMap((id) => tx.tasks.ofService(id))
    .flatMap((task) => namedVolumesOf(task));
  return {
    stacks,
    serviceIds: new Set(ids),
    volumes: new Set(mounts.map(({ name }) => name)),
    proxyId: findProxy(tx.services)?.id,
  };
}

export function overviewIn(scope: DeployerScope, overview: Overview): Overview {
  const { serviceIds, proxyId } = scope;
  const { summary, nodes, services = [] } = overview;
  const { cluster, headline, detail, managers } = summary;
  // For its own token, a preview counts like any other project.
  const sites = (summary.sites ?? [])
    .filter(({ serviceIds: [id = ""] }) => serviceIds.has(id))
    .map(({ isPreview: _own, ...site }) => site);
  const hasRoute = sites.some(({ isRoute }) => isRoute);
  const outages = (summary.outages ?? []).filter(
    ({ serviceId }) => serviceIds.has(serviceId) || (hasRoute && serviceId === proxyId),
  );
  const problems = allProblems(summary).flatMap(
    ({ isPreview: _own, ...each }) => problemIn(scope, each) ?? [],
  );
  const notices = (summary.notices ?? [])
    .filter(({ isPreview }) => !isPreview)
    .flatMap((each) => problemIn(scope, each) ?? []);
  const lead = managers.some(({ isLeader }) => isLeader)
    ? leadText(
        sites,
        outages,
        problems,
        problems.length > 0 && problems.every((each) => each.canWait),
      )
    : { headline, outlook: [...new Set(sites.flatMap((site) => site.detail || []))].join(" ") };
  return {
    summary: {
      cluster,
      ...lead,
      detail,
      isWritable: false,
      managers,
      sites,
      outages,
      problems,
      notices,
    },
    nodes,
    services: services.filter(({ id }) => serviceIds.has(id)),
  };
}

/** A kind of problem that is not listed here is hidden. */
function problemIn(scope: DeployerScope, problem: Problem): Problem | undefined {
  const isOwn = (each: Consequence): boolean =>
    scope.serviceIds.has(each.serviceId ?? "") ||
    scope.stacks.some((stack) => isAboutProject(each, stack));
  const isAboutData = ({ key }: Consequence): boolean => {
    const [kind, name = ""] = key.split("/");
    return (kind === "standby" || kind === "failover") && scope.volumes.has(name);
  };
  if (isOwn(problem)) return problem;
  const { key, tone, title, detail, nodeIds = [], canWait = false } = problem;
  const consequences =
    problem.consequences?.filter((each) => isOwn(each) || isAboutData(each)) ?? [];
  if (key !== NO_LEADER_KEY && !isAboutData(problem) && consequences.length === 0) return undefined;
  return { key, tone, title, detail, nodeIds, canWait, consequences, advice: FOR_ADMINS };
}

export function volumesIn(scope: DeployerScope, all: BoardVolumes): BoardVolumes {
  return { ...all, volumes: all.volumes.filter(({ name }) => scope.volumes.has(name)) };
}

export function timelineIn(
  { stacks, serviceIds, volumes }: DeployerScope,
  entries: readonly TimelineEntry[],
): readonly TimelineEntry[] {
  return entries.filter(({ subjects }) =>
    subjects.some((each) => stacks.includes(each) || serviceIds.has(each) || volumes.has(each)),
  );
}
