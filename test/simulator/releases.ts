import { RELEASE_FEATURES } from "../../src/model/node/features.ts";
import type { Release } from "../../src/model/node/protocol-level.ts";

/** Returns the features that a release announces, for `SimMachine.features`. */
export function featuresOf(release: Release): typeof RELEASE_FEATURES {
  return RELEASE_FEATURES.filter(
    ({ since = release }) => since.localeCompare(release, "en", { numeric: true }) <= 0,
  );
}
