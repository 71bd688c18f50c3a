import { groupBy } from "../../../base/object/group-by.ts";
import { memoize } from "../../../base/object/memoize.ts";
import { NodeRole, type Service } from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { CONFIRMED_LEASE_MS } from "../../../model/node/timers.ts";
import { holdsAllReplies } from "../../../model/task/confirm-gaps.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { MIN_MANAGERS, hasChosenPatience } from "./cut-off.ts";

export interface LeaseView extends ClusterView {
  readonly services: ClusterView["services"] & { all(): readonly Service[] };
}

/**
 * Returns the length of the service's lease behind a gate. Without a gate it keeps `usualMs`,
 * because its end would stop the container.
 */
export function gatedLeaseMs(
  view: LeaseView,
  service: Service | undefined,
  usualMs: number,
): number {
  if (!service || hasChosenPatience(view, service)) return usualMs;
  const managers = view.nodes.all().filter(({ role }) => role === NodeRole.MANAGER);
  const isConfirmed = confirmedProjects(view.services.all()).has(projectKeyOf(service));
  return isConfirmed && managers.length >= MIN_MANAGERS ? CONFIRMED_LEASE_MS : usualMs;
}

/** The store returns the same list until a service changes. */
const confirmedProjects = memoize(
  (services: readonly Service[]): ReadonlySet<string> =>
    new Set(
      [...groupBy(services, projectKeyOf)]
        .filter(([, members]) => holdsAllReplies(members.map(({ spec }) => spec)))
        .map(([key]) => key),
    ),
);

function projectKeyOf({ id, spec }: Service): string {
  return spec.annotations.labels[STACK_LABEL] ?? `/${id}`;
}
