import type { ManagerDeps } from "../../src/node/manager/manager-deps.ts";
import { Manager as CurrentManager } from "../../src/node/manager/manager.ts";
import { adaptFiles, adaptStart, type ReleasedFiles, type ReleasedStart } from "./released-deps.ts";

interface Deps
  extends Omit<ManagerDeps, "directory" | "forceNewCluster" | "onRevoked">, ReleasedStart {
  readonly directory: ReleasedFiles;
}

export class Manager extends CurrentManager {
  constructor(deps: Deps) {
    super({
      ...deps,
      ...adaptStart(deps),
      directory: adaptFiles(deps.directory),
      onRevoked: () => undefined,
    });
  }
}
