import { listNames } from "../../base/text.ts";
import type { Step } from "../../model/board/messages.ts";
import { satisfiesAll } from "../../model/constraint.ts";
import type { Node, Service, Task } from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { labelCommand } from "../../model/node/missing-labels.ts";
import { mountsNamedVolume } from "../../model/task/named-volumes.ts";
import { isOfProject } from "../../model/task/project-habits.ts";
import { constraintsOf } from "../../model/task/requirements.ts";
import { sharedStorageOf } from "../../model/task/shared-storage.ts";
import { isReady } from "../../scheduler/filters.ts";
import { settingOf, type VolumeView } from "../volumes/core/volume-view.ts";
import { bridgeConstraint, bridgesOf, type JoinedBridge } from "../../model/host-bridge.ts";

/** Returns the steps that let another node take the tasks whose constraints match only down nodes. */
export function constraintSteps(
  view: VolumeView,
  host: string,
  tasks: readonly Task[],
): readonly Step[] {
  const living = view.nodes.all().filter((node) => !isDown(node));
  const fixes = [...new Set(tasks.map(({ serviceId }) => serviceId))]
    .flatMap((id) => view.services.get(id) ?? [])
    .flatMap((service) => {
      const fix = constraintFix(view, service, living);
      return fix ? { service, ...fix } : [];
    });
  return [...Map.groupBy(fixes, ({ command }) => command)].map(([command, same]) => {
    const services = same.map(({ service }) => service);
    const names = listNames(services.map(({ spec }) => spec.annotations.name));
    const files = services.some((each) => leavesFiles(view, each))
      ? `, without the files on ${host}`
      : "";
    const isBridged = services.some(({ spec }) => bridgesOf(spec, view.networks).length > 0);
    const edit = isBridged ? "Replace its bridge with a route" : "Remove the constraint";
    const file = same.some(
      ({ service, removed }) => removed.length > 0 && isOfProject(service.spec.annotations),
    )
      ? `. ${edit} in the Compose file too`
      : "";
    return { text: `Let ${names} run on another node${files}${file}:`, command };
  });
}

/**
 * Returns the command after which one of `nodes` satisfies the service's constraints: a new label,
 * or else their removal. Undefined if one does already.
 */
export function constraintFix(
  view: VolumeView,
  { spec }: Service,
  nodes: readonly Node[],
): { readonly command: string; readonly removed: readonly string[] } | undefined {
  const constraints = constraintsOf(spec.task);
  if (constraints.length === 0 || nodes.some((node) => satisfiesAll(node, constraints)))
    return undefined;
  const loadOf = (node: Node): number => view.tasks.onNode(node.id).length;
  const candidates = nodes.filter(isReady).sort((left, right) => loadOf(left) - loadOf(right));
  const label = candidates.map((node) => labelCommand(view, node, constraints)).find(Boolean);
  if (label !== undefined) return { command: label, removed: [] };
  const [unmet] = candidates
    .map((node) => constraints.filter((one) => !satisfiesAll(node, [one])))
    .sort((left, right) => left.length - right.length);
  if (!unmet) return undefined;
  // The task may not start before a later step has brought its data.
  const flags = removalFlags(unmet, bridgesOf(spec, view.networks));
  const command = `skein service update --detach ${flags} ${spec.annotations.name}`;
  return { command, removed: unmet };
}

/** A service loses the constraint of a bridge only together with that network. */
export function removalFlags(
  constraints: readonly string[],
  bridges: readonly JoinedBridge[] = [],
): string {
  const left = bridges.filter((each) => constraints.includes(bridgeConstraint(each)));
  return [
    ...constraints.map((one) => `--constraint-rm '${one.replaceAll("'", "'\\''")}'`),
    ...left.map(({ network }) => `--network-rm ${network}`),
  ].join(" ");
}

/** True if the service writes files that no home keeps it with. */
function leavesFiles(view: VolumeView, service: Service): boolean {
  const { task } = service.spec;
  const hasHome = mountsNamedVolume(task) && settingOf(view, service) === "home";
  return sharedStorageOf(task).length > 0 && !hasHome;
}
