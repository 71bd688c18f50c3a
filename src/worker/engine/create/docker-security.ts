import { OperationalError } from "../../../base/errors.ts";
import type { JsonView } from "../json-view.ts";

/** Engine settings that determine how a container can read a file of the host. */
export interface EngineSecurity {
  /** Host ids of a container's root user. Zero without `userns-remap`. */
  readonly rootUid: number;
  readonly rootGid: number;
  readonly hasSelinux: boolean;
}

/** Reads the settings from the engine's `/info`. */
export function engineSecurity(info: JsonView): EngineSecurity {
  const options = info
    .at("SecurityOptions")
    .items()
    .map((each) => each.text().split(",")[0]);
  const hasSelinux = options.includes("name=selinux");
  if (!options.includes("name=userns")) return { rootUid: 0, rootGid: 0, hasSelinux };
  // The API reports the mapping only as the name of the data directory.
  const directory = info.at("DockerRootDir").text();
  const ids = /\/(\d+)\.(\d+)$/.exec(directory);
  if (ids) return { rootUid: Number(ids[1]), rootGid: Number(ids[2]), hasSelinux };
  throw new OperationalError(
    "failedPrecondition",
    `Cannot set the owner of secrets and configs: the engine uses userns-remap, but its DockerRootDir "${directory}" does not end in UID.GID`,
  );
}
