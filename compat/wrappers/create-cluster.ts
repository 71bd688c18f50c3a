/** Defaults for arguments that released callers omit. */
import type { createCluster } from "../../src/node/membership/create-cluster.ts";
import { mapArguments, withDefaults } from "../wrap.ts";
import { realClock } from "../../src/system/real/clock.ts";

export function wrapCreateCluster(current: typeof createCluster): typeof createCluster {
  return mapArguments(current, (request, context, signal = new AbortController().signal) => [
    request,
    withDefaults(context, { clock: realClock }),
    signal,
  ]);
}
