import { deepEqual } from "../../../base/object/deep-equal.ts";
import { ownValue } from "../../../base/object/own-value.ts";
import { must } from "../../../base/assert.ts";
import { FEATURES, type Feature } from "../../node/features.ts";
import { failsOverAlone } from "../../node/leases.ts";
import type { ServiceSpec, Task } from "../../generated/types.ts";
import { publishRules } from "../port-addresses.ts";
import {
  publicationOf,
  type Publication,
  restrictedPorts,
  taskPublication,
} from "../restricted-ports.ts";
import { LABELS, settingsOf } from "../table.ts";
import type { Label } from "./label.ts";

const REPLACING = settingsOf("service").filter(({ setting }) => setting.replacesTasks);

/** False if a service label whose change replaces tasks has changed since the task was created. */
export function hasSameSettings(task: Task, spec: ServiceSpec | undefined): boolean {
  const wanted = publicationOf(spec);
  const actual = { ...wanted, labels: task.serviceAnnotations.labels };
  if (wanted.labels === actual.labels) return true;
  return REPLACING.every((row) => deepEqual(meaningOf(row, wanted), meaningOf(row, actual)));
}

function meaningOf(row: Label, { labels, ports }: Publication): unknown {
  // A task notices only the lease that an automatic failover needs.
  if (row === LABELS.standby) return failsOverAlone(labels);
  if (row !== LABELS.publish) return row.read(labels);
  return ports.length > 0 && publishRules(labels).map(({ label, subnets }) => [label, subnets]);
}

const NEEDS = settingsOf().flatMap((row) => {
  const { support } = row.setting;
  if (typeof support === "string" || support.onlyManagers) return [];
  const feature = ownValue<Feature>(FEATURES, support.feature);
  return { row, feature: must(feature, `${row.key} names an unknown feature`) };
});

/** Returns the features that the labels of the task's service and container require of its node. */
export function labelFeatures(task: Task): readonly Feature[] {
  const needs = NEEDS.filter(({ row }) => isInEffect(row, task));
  return [...new Set(needs.map(({ feature }) => feature))];
}

function isInEffect(row: Label, task: Task): boolean {
  // This includes mesh ports: a Docker Engine opens them once it runs a task of the service.
  if (row === LABELS.publish) return restrictedPorts(taskPublication(task)).length > 0;
  return (
    (row.scopes.includes("service") && row.isSet(task.serviceAnnotations.labels)) ||
    (row.scopes.includes("container") && row.isSet(task.spec.container?.labels))
  );
}
