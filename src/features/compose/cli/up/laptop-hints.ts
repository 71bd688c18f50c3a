import { messageOf } from "../../../../base/errors.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { refuse } from "../../../../cli/command.ts";
import { ExitError, exitCodeOf } from "../../../../cli/exit.ts";
import { registryAuthHeader } from "../../../../cli/spec/registry-auth.ts";
import { isMissingImageIn } from "../../../../model/status/stored-texts.ts";
import type { Project } from "../files/read-project.ts";

export function refuseWindows({ isWindows }: CliEnvironment): void {
  if (isWindows === true)
    refuse(
      "cannot deploy a project from Windows, whose paths and file modes do not fit Linux nodes: run skein inside WSL",
    );
}

/** Registries report a private image as missing. Extends such an error if the user has a login there. */
export async function withLoginHint(
  cli: CliEnvironment,
  { model }: Project,
  error: unknown,
): Promise<unknown> {
  const message = messageOf(error);
  for (const { image = "" } of model.services.values()) {
    if (!isMissingImageIn(message, image.replace(/^docker\.io\//, ""))) continue;
    const header = await registryAuthHeader(image, cli).catch(() => ({}));
    if (Object.keys(header).length === 0) continue;
    const hint = `You are logged in to the registry of ${image}, but the nodes are not: add --with-registry-auth`;
    return new ExitError(`${message}\n${hint}`, exitCodeOf(error), { cause: error });
  }
  return error;
}
