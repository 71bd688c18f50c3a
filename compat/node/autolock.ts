import { followAutolock as follow, type AutolockDeps } from "../../src/node/manager/autolock.ts";
import { adaptFiles, type ReleasedFiles } from "./released-deps.ts";

export function followAutolock(
  deps: Omit<AutolockDeps, "files"> & { readonly files: ReleasedFiles },
  signal: AbortSignal,
): Promise<void> {
  return follow({ ...deps, files: adaptFiles(deps.files) }, signal);
}
