import { upgradeRequired } from "../../base/errors.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import type { ServiceSpec } from "../../model/generated/types.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { FEATURES, type Feature } from "../../model/node/features.ts";
import { PROTOCOL_LEVELS, levelName } from "../../model/node/protocol-level.ts";
import { FeaturesInUseCodec } from "../../wire/generated/codecs.ts";
import type { WriteTx } from "../store/store.ts";
import { ResourceKind, type ResourceReader } from "./resources.ts";

/** Names the features in use to releases that cannot recognize their use in a spec. */
export const FEATURES_IN_USE = new ResourceKind("skein.v1.FeaturesInUse", FeaturesInUseCodec);
const KEY = "cluster";

const KNOWN = new Set([
  ...Object.values(FEATURES).map(recordedName),
  ...PROTOCOL_LEVELS.map(levelName),
]);

export function recordedName({ level, label }: Feature): string {
  return level === undefined ? label : levelName(level);
}

/** Returns the recorded names of the gated features in use. */
export function featuresInUse(tx: ResourceReader): readonly string[] {
  return FEATURES_IN_USE.get(tx, KEY)?.labels ?? [];
}

/** Keeps the features of newer releases. Writes nothing in a cluster that never used a feature. */
export function recordFeaturesInUse(tx: WriteTx, features: readonly Feature[]): void {
  const stored = featuresInUse(tx);
  const labels = [...unknownFeatures(stored), ...new Set(features.map(recordedName))].sort();
  if (deepEqual(labels, stored)) return;
  FEATURES_IN_USE.put(tx, KEY, { ...FEATURES_IN_USE.get(tx, KEY), labels });
}

/**
 * Records route settings in the transaction that stores them. If the leader failed before its loop
 * did so, a downgraded manager could follow it and serve a protected route to everyone.
 */
export function recordRouteSettings(tx: WriteTx, spec: ServiceSpec): void {
  if (!GATES.routeSettings.isAddedBy(spec, undefined)) return;
  const labels = [...featuresInUse(tx), FEATURES.routeSettings.label];
  recordFeaturesInUse(
    tx,
    Object.values(FEATURES).filter((each) => labels.includes(recordedName(each))),
  );
}

export function unknownFeatures(labels: readonly string[]): readonly string[] {
  return labels.filter((each) => !KNOWN.has(each));
}

export function checkFeaturesKnown(labels: readonly string[]): void {
  const unknown = unknownFeatures(labels);
  if (unknown.length === 0) return;
  throw upgradeRequired(`The swarm uses features of a newer release (${unknown.join(", ")})`);
}
