/** Defaults for arguments that released callers omit. */
import type { Projection } from "../../src/manager/board/projection.ts";
import { revisedMs } from "../../src/manager/replicated-store/records/revision-records.ts";
import type { runWebhook } from "../../src/node/board/webhook.ts";
import { mapArguments, withDefaults, withMembers } from "../wrap.ts";

export function wrapProjection(current: typeof Projection): typeof Projection {
  return mapArguments(current, (tx, read = revisedMs) => [tx, read]);
}

/** A released reader does not say which problems it covers, so none is reported as ended. */
export function wrapRunWebhook(current: typeof runWebhook): typeof runWebhook {
  return mapArguments(current, (deps, signal) => [
    withMembers(deps, {
      read: async (inner) => withDefaults(await deps.read(inner), { covers: () => false }),
    }),
    signal,
  ]);
}
