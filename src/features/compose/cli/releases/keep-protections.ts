// A rollback returns to older code, which is no reason to end a standby or to open a site.

import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import { OperationalError } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { withProtectionsOf } from "../../../../manager/orchestrator/update/bad-release.ts";
import { validateServiceSpec } from "../../../../manager/validation/validate-service.ts";
import type { ServiceSpec } from "../../../../model/generated/types.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { usersReferenceOf } from "../../../../model/proxy/protection.ts";
import { historyMsOf } from "../../../../model/task/history.ts";

const OF_DATA = [LABELS.standby, LABELS.history, LABELS.historySize];
const OF_ROUTES = [LABELS.routeAuth, LABELS.routeAllow, LABELS.confirm];

/** The words for each protection, and a function that returns its state. */
const NAMED: Readonly<Record<string, (labels: Labels, spec: ServiceSpec) => unknown>> = {
  standby: (labels) => LABELS.standby.read(labels),
  points: (labels) => [historyMsOf(labels), LABELS.historySize.read(labels)],
  "confirmed replies": (labels) => LABELS.confirm.read(labels),
  "route's password": (_labels, spec) => usersReferenceOf(spec)?.secretId,
  "route's allowed addresses": (labels) => LABELS.routeAllow.read(labels),
};

/** Gives a released spec those protections of the deployed service that it can have. `kept` names the differences. */
export function keepProtections(
  released: ServiceSpec,
  { Spec: { Labels, TaskTemplate: task } }: Service,
): { readonly spec: ServiceSpec; readonly kept: readonly string[] } {
  // Only these fields, because a newer daemon may use unknown values in others.
  const ContainerSpec = { Secrets: task.ContainerSpec?.Secrets };
  const current = serviceSpec.read({ Labels, TaskTemplate: { ContainerSpec } }, "");
  const { labels } = released.annotations;
  const unfit = [
    ...(canHavePool(released, current) ? [] : OF_DATA),
    ...(LABELS.route.isSet(labels) ? [] : OF_ROUTES),
  ];
  // For a protection that the released spec cannot have, it keeps its own labels.
  const isUnfit = ([key]: readonly [string, string]): boolean =>
    unfit.some((each) => each.key === key);
  const offered = Object.fromEntries([
    ...Object.entries(current.annotations.labels).filter((each) => !isUnfit(each)),
    ...Object.entries(labels).filter(isUnfit),
  ]);
  const spec = withProtectionsOf(withLabels(current, offered), released);
  const kept = Object.entries(NAMED).flatMap(([name, read]) =>
    deepEqual(read(spec.annotations.labels, spec), read(labels, released)) ? [] : name,
  );
  return { spec: kept.length > 0 ? spec : released, kept };
}

/** False if the release has its data in a directory of a host, has none, or runs two writers. */
function canHavePool(released: ServiceSpec, current: ServiceSpec): boolean {
  const { labels } = released.annotations;
  const mode = LABELS.standby.read(current.annotations.labels) ?? "manual";
  try {
    const probe = withLabels(released, { ...labels, [LABELS.standby.key]: mode });
    validateServiceSpec(probe, labels, released);
    return true;
  } catch (error) {
    if (error instanceof OperationalError) return false;
    throw error;
  }
}

function withLabels(spec: ServiceSpec, labels: Labels): ServiceSpec {
  return { ...spec, annotations: { ...spec.annotations, labels } };
}
