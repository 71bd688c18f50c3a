import type { VolumeUse } from "../fields/read-volume.ts";
import type { ProjectService } from "./project-service.ts";

export interface BindMount {
  readonly use: VolumeUse;
  /** Index in the service's `volumes`. */
  readonly index: number;
  /** True for a path beside the Compose file. It is relative to the project's folder. */
  readonly isRelative: boolean;
}

export function bindMountsOf({ volumes = [] }: ProjectService): readonly BindMount[] {
  return volumes.flatMap((use, index) =>
    use.type === "bind"
      ? { use, index, isRelative: !/^(?:[/~\\]|[A-Za-z]:)/.test(use.source ?? "") }
      : [],
  );
}
