import type { SpecRow } from "../../model/board/details.ts";
import { NOT_SET, counted } from "../../model/board/text.ts";
import { durationText } from "../../model/duration-text.ts";
import type { Service, ServiceSpec } from "../../model/generated/types.ts";
import type { Labels } from "../../model/labels/schema/label.ts";
import { IMAGE_LABEL, STACK_LABEL, serviceKeyOf } from "../../model/labels/stack-labels.ts";
import { ALL_LABELS } from "../../model/labels/table.ts";
import { DEFAULT_CHECK_MS } from "../../model/task/health-times.ts";
import { troubleOf } from "../../model/task/health.ts";
import { durationMs } from "../../model/time.ts";
import { networksOf } from "../allocator/attachments.ts";
import { isJob } from "../orchestrator/mode.ts";
import { isServing } from "../orchestrator/task-order.ts";
import type { ReadTx } from "../store/store.ts";
import { addressesText, publishedPorts } from "./published-ports.ts";
import { isLost } from "../orchestrator/health/failures.ts";

/** Values that Docker's JSON has for a field that is not set. */
const EMPTY_VALUES = [NOT_SET, "", "0", "0 B", "0 ms", "false", "null"];

/** Describes how the service is reached, and how its health is checked. */
export function aboutRows(tx: ReadTx, service: Service): readonly SpecRow[] {
  const { spec } = service;
  const { name, labels } = spec.annotations;
  const key = serviceKeyOf(labels[STACK_LABEL] ?? "", name, labels);
  const addresses = networksOf(spec).flatMap(({ target, aliases }) => {
    const network = tx.networks.get(target)?.spec.annotations.name;
    return network === undefined
      ? []
      : `${aliases.includes(key) ? key : (aliases[0] ?? name)} in the network ${network}`;
  });
  const ports = publishedPorts(service).map(
    (each) => `${each.name} ${addressesText(each)}, to its port ${each.port.targetPort}`,
  );
  return [
    { name: "Address", value: addresses.join("\n") },
    { name: "Ports", value: ports.join("\n") },
    { name: "Health", value: isJob(service) ? "" : healthText(tx, service) },
  ].filter(({ value }) => value !== "");
}

/** A task counts as running only once it has passed its check. */
function healthText(tx: ReadTx, { id, spec }: Service): string {
  const count = tx.tasks
    .ofService(id)
    .filter(
      (task) => isServing(task) && !isLost(tx, task) && troubleOf(task) !== "unhealthy",
    ).length;
  const { test = [], interval } = spec.task.container?.healthcheck ?? {};
  if (test[0] === "NONE") return "Not checked";
  if (test.length === 0) return "Checked only if its image has a check";
  const period = durationText(durationMs(interval, 0) || DEFAULT_CHECK_MS);
  const healthy = count === 0 ? "No task is" : counted(count, "task is", "tasks are");
  return `${healthy} healthy. Checked every ${period}`;
}

/** Removes the labels that only Skein and the deploy commands write. */
export function withoutInternalLabels(spec: ServiceSpec): ServiceSpec {
  const { annotations, task } = spec;
  const container = task.container && {
    ...task.container,
    labels: userLabels(task.container.labels),
    mounts: task.container.mounts.map(({ volumeOptions: options, ...mount }) => ({
      ...mount,
      volumeOptions: options && { ...options, labels: userLabels(options.labels) },
    })),
  };
  return {
    ...spec,
    annotations: { ...annotations, labels: userLabels(annotations.labels) },
    task: { ...task, container },
  };
}

function userLabels(labels: Labels): Labels {
  const isInternal = (key: string): boolean =>
    [STACK_LABEL, IMAGE_LABEL].includes(key) ||
    ALL_LABELS.some((row) => !row.setting && row.matches(key));
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !isInternal(key)));
}

/** Drops the fields that are empty and unchanged, and names each of Skein's settings by its title. */
export function readableRows(rows: readonly SpecRow[]): readonly SpecRow[] {
  return rows
    .filter(
      ({ name, value, previous }) =>
        previous !== undefined || name === "Replicas" || !EMPTY_VALUES.includes(value),
    )
    .map((row) => {
      const setting = ALL_LABELS.find(
        ({ key, scopes }) => scopes.includes("service") && row.name === `Labels ${key}`,
      )?.setting;
      return setting ? { ...row, name: setting.title } : row;
    });
}
