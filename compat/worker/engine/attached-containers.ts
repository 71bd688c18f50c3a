import { OperationalError } from "../../../src/base/errors.ts";
import { AttachedContainers as Current } from "../../../src/worker/engine/docker/attached-containers.ts";

export class AttachedContainers extends Current {
  async check(id: string, signal: AbortSignal): Promise<void> {
    if (await this.isRunning(id, signal)) return;
    throw new OperationalError("failedPrecondition", `Container ${id.slice(0, 12)} is not running`);
  }
}
