import { Counter } from "../../../base/object/counter.ts";
import type { Service } from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { peerKeysOf, seriesOf } from "../../../model/task/peers.ts";
import type { VolumeView } from "./volume-view.ts";

/**
 * Counts by node id the service's peers that have a home there, whether or not they run. After
 * `skein down`, only a peer's name is left.
 */
export function peerHomesOf(view: VolumeView, { spec }: Service): Counter {
  const { name, labels } = spec.annotations;
  const stack = labels[STACK_LABEL] ?? "";
  const image = peerKeysOf(spec.annotations, spec.task)?.image;
  const series = seriesOf(stack, name);
  const specs = new Map(view.services.all().map((each) => [each.spec.annotations.name, each.spec]));
  const isPeer = (other: string): boolean => {
    const found = specs.get(other);
    return found
      ? peerKeysOf(found.annotations, found.task)?.image === image
      : seriesOf(stack, other) === series;
  };
  const nodeIds = new Map<string, string>();
  for (const { nodeId, writers } of image === undefined ? [] : view.homes.all()) {
    for (const { serviceName, slot } of nodeId === "" ? [] : writers)
      if (serviceName !== name && isPeer(serviceName))
        nodeIds.set(`${serviceName}.${slot}`, nodeId);
  }
  return Counter.of(nodeIds.values());
}
