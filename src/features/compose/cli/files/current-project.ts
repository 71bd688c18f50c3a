import { errorCodeOf } from "../../../../base/errors.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { NULL_OUTPUT } from "../../../../cli/progress/wait.ts";
import { locateProject } from "./locate-project.ts";

export interface CurrentProject {
  readonly name: string;
  readonly folder: string;
}

/**
 * Returns the project of the working directory, for commands that also work without one. So it prints
 * nothing, leaves stdin alone, and treats a project whose name cannot be read as none.
 */
export async function currentProject(cli: CliEnvironment): Promise<CurrentProject | undefined> {
  const silent = { ...cli, stderr: NULL_OUTPUT };
  try {
    const { paths, folder } = await locateProject(silent, {});
    if (paths.length === 0 || paths.includes("-")) return undefined;
    const { readProjectName } = await import("./read-project.ts");
    return { name: await readProjectName(silent, {}), folder };
  } catch (error) {
    if (errorCodeOf(error) === "cancelled") throw error;
    return undefined;
  }
}
