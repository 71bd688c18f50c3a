import type { Network, Task } from "../generated/types.ts";
import { isEncrypted, isEncryptedByCluster, isIpv6Only } from "../overlay-options.ts";
import { FEATURES, type Feature } from "./features.ts";
import { labelFeatures } from "../labels/schema/effects.ts";
import { imageKeyOf } from "../images/reference.ts";
import { LABELS } from "../labels/table.ts";
import { hasClient } from "../task/one-off.ts";
import { hostBridgeOf } from "../host-bridge.ts";

export const NETWORK_NEEDS: readonly (readonly [Feature, (network: Network) => boolean])[] = [
  [FEATURES.ipv6Only, isIpv6Only],
  [FEATURES.encryption, ({ driverState }: Network): boolean => isEncrypted(driverState)],
  [FEATURES.clusterEncryption, isEncryptedByCluster],
  // An older node would create a second bridge.
  [FEATURES.hostBridges, ({ spec }) => hostBridgeOf(spec.annotations.labels) !== undefined],
];

const TASK_NEEDS: readonly (readonly [Feature, (task: Task) => boolean])[] = [
  [
    FEATURES.deployers,
    ({ serviceAnnotations }) => LABELS.confined.isSet(serviceAnnotations.labels),
  ],
  [FEATURES.oneOffJobs, hasClient],
  [FEATURES.imageStore, ({ spec }) => imageKeyOf(spec) !== undefined],
  ...NETWORK_NEEDS.map(
    ([feature, isNeededBy]) =>
      [
        feature,
        ({ networks }: Task) => networks.some(({ network }) => isNeededBy(network)),
      ] as const,
  ),
];

/** Returns the features that a node must have to run the task. */
export function featuresNeededBy(task: Task): readonly Feature[] {
  const needs = TASK_NEEDS.filter(([, isNeededBy]) => isNeededBy(task));
  return [...needs.map(([feature]) => feature), ...labelFeatures(task)];
}
