// An admin may write any spec, but not one that a deployer has shaped without the admin's knowledge.

import { OperationalError } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { Annotations, Service, ServiceSpec } from "../../generated/types.ts";
import { LABELS } from "../../labels/table.ts";
import { privilegeOf } from "./object-rules.ts";
import { stackOf, type ClusterFacts } from "./scope.ts";
import { hasDeployersImage } from "../../labels/stack-labels.ts";

/** Refuses to give a deployer's secret or config to a service that needs an admin. */
export function checkDataWriters(
  facts: ClusterFacts,
  spec: ServiceSpec,
  stored?: ServiceSpec,
): void {
  const dataOf = ({ task: { container } }: ServiceSpec): readonly Annotations[] =>
    [
      ...(container?.secrets ?? []).flatMap(({ secretId }) => facts.secrets.get(secretId) ?? []),
      ...(container?.configs ?? []).flatMap(({ configId }) => facts.configs.get(configId) ?? []),
    ].map((each) => each.spec.annotations);
  const written = dataOf(spec).filter((each) => LABELS.writer.key in each.labels);
  if (written.length === 0 || privilegeIn(facts, spec) === undefined) return;
  const kept = stored && privilegeIn(facts, stored) !== undefined ? dataOf(stored) : [];
  const added = written.find((each) => !kept.includes(each));
  if (!added) return;
  throw new OperationalError(
    "failedPrecondition",
    `${spec.annotations.name} needs an admin, but ${added.name} was created by the deployer ${LABELS.writer.read(added.labels) ?? ""}. ` +
      "Create that secret or config as an admin, under another name",
  );
}

/** Refuses a rollback to a spec with a deployer's image that has lost a share since. */
export function checkReturningSpec(facts: ClusterFacts, spec: ServiceSpec, stored?: Service): void {
  const { previousSpec: previous } = stored ?? {};
  if (!stored || !previous || !hasDeployersImage(spec.annotations.labels)) return;
  if (
    !deepEqual(spec.task.container, previous.task.container) ||
    privilegeIn(facts, stored.spec) !== undefined
  )
    return;
  const privilege = privilegeIn(facts, spec);
  if (privilege === undefined) return;
  const message = `a deployer chose the image in the previous spec of ${spec.annotations.name}, but may no longer deploy it. ${privilege}`;
  throw new OperationalError("failedPrecondition", message);
}

function privilegeIn(facts: ClusterFacts, spec: ServiceSpec): string | undefined {
  const stack = stackOf(spec.annotations);
  return stack === undefined ? "It is in no stack" : privilegeOf({ stack, facts }, spec);
}
