import {
  Mount_Type,
  makeContainerSpec,
  makeMount,
  makeTaskSpec,
} from "../../model/generated/types.ts";
import { singleWriterStorage, twoWritersWarning } from "../../model/task/single-writer.ts";
import type { CommandContext } from "../command.ts";
import type { ServiceSpec } from "../engine-api/service.ts";
import { askOnTerminal } from "./confirm.ts";

export const TWO_WRITERS = "Allow two writers?";

export interface SpecChange {
  readonly spec: ServiceSpec;
  readonly before?: ServiceSpec | undefined;
}

/**
 * Asks on a terminal before a change first lets two tasks write the same files. The daemon warns
 * too, but only in its response, when the update has begun.
 */
export async function confirmTwoWriters(
  context: CommandContext,
  changes: readonly SpecChange[],
): Promise<void> {
  const warnings = twoWritersWarnings(changes);
  if (warnings.length > 0) await askOnTerminal(context, warnings, TWO_WRITERS);
}

export function twoWritersWarnings(changes: readonly SpecChange[]): readonly string[] {
  return changes.flatMap(({ spec, before }) => {
    const [policies, storage] = [startFirstPolicies(spec), storageOf(spec)];
    if (policies.length === 0 || storage.length === 0) return [];
    const isAccepted =
      before !== undefined &&
      policies.every((each) => startFirstPolicies(before).includes(each)) &&
      storage.every((each) => storageOf(before).includes(each));
    return isAccepted ? [] : `service ${spec.Name ?? ""}: ${twoWritersWarning(policies, storage)}`;
  });
}

function startFirstPolicies(spec: ServiceSpec): readonly string[] {
  return Object.entries({ update: spec.UpdateConfig, rollback: spec.RollbackConfig }).flatMap(
    ([policy, config]) => (config?.Order === "start-first" ? policy : []),
  );
}

function storageOf({ Mode: mode, TaskTemplate: template }: ServiceSpec): readonly string[] {
  if (mode?.ReplicatedJob ?? mode?.GlobalJob) return [];
  const mounts = (template.ContainerSpec?.Mounts ?? []).flatMap(
    ({ Type: type = "volume", Source: source = "", ReadOnly: readonly = false }) =>
      type === "bind" || type === "volume"
        ? makeMount({
            type: type === "bind" ? Mount_Type.BIND : Mount_Type.VOLUME,
            source,
            readonly,
          })
        : [],
  );
  // A stopped service counts too, because `scale` and `start` do not ask.
  const replicas = Math.max(1, Number(mode?.Replicated?.Replicas ?? 1));
  return singleWriterStorage(makeTaskSpec({ container: makeContainerSpec({ mounts }) }), replicas);
}
