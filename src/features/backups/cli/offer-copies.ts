import type { CommandContext } from "../../../cli/command.ts";
import type { RestoreVolumesRequest } from "../../../model/generated/types.ts";
import { askForCopy, useCopy } from "../../volumes/cli/surviving-copies.ts";
import { listVolumes } from "../../volumes/cli/volume-client.ts";
import { followRestore, type RestoreOutcome } from "./follow-restore.ts";

/** Like `followRestore`, but a terminal offers each surviving copy that has kept a backup from being restored. */
export async function restoreOrUseCopies(
  context: CommandContext,
  request: Partial<RestoreVolumesRequest>,
  { mayAsk }: { readonly mayAsk: boolean },
): Promise<RestoreOutcome> {
  const outcome = await followRestore(context, request);
  if (!mayAsk || outcome.newerCopies.size === 0) return outcome;
  let isChanged = false;
  for (const { name, survivors } of await listVolumes(context.client)) {
    const copy = survivors.find(({ poolId }) => poolId === outcome.newerCopies.get(name));
    if (!copy || !(await askForCopy(context, copy))) continue;
    await useCopy(context, name, copy);
    isChanged = true;
  }
  return isChanged ? followRestore(context, request) : outcome;
}
