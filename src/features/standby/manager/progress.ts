import type { StandbyGroup } from "../core/groups.ts";
import { pooledNames } from "../core/history-policy.ts";
import { measurePool, type StandbyCall } from "./standby-call.ts";

type CountedWork = (onBytes: (count: number) => void) => Promise<void>;

/** Shows `work` in the record of the volumes' group while it runs. */
export function withProgress(
  { progress }: StandbyCall,
  [name = ""]: readonly string[],
  step: "pooling" | "copying",
  totalBytes: number,
  work: CountedWork,
): Promise<void> {
  const state = { step, totalBytes, bytes: 0, hostname: "" };
  progress.set(name, state);
  return work((count) => (state.bytes += count)).finally(() => progress.delete(name));
}

/** Shows only a round that has a volume's first copy. */
export async function withCopyProgress(
  call: StandbyCall,
  group: StandbyGroup,
  work: CountedWork,
): Promise<void> {
  const { names, strays, record } = group;
  if (names.every((name) => strays.includes(name) || record?.names.includes(name)))
    return work(() => undefined);
  const totalBytes = record?.snapshot ? 0 : (await measurePool(call, group)).usedBytes;
  return withProgress(call, pooledNames(group), "copying", totalBytes, work);
}
