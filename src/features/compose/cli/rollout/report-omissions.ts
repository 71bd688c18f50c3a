import type { CommandContext } from "../../../../cli/command.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import { OMISSIONS } from "../../../../model/status/omissions.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import type { Step } from "../project/plan-project.ts";

/** Warns of data that the copies of the services' volumes lack. Only their homes see the files. */
export async function reportOmissions(
  { client, stderr }: CommandContext,
  steps: readonly Step[],
): Promise<void> {
  const users = steps.flatMap(({ name, change }) =>
    change.spec.TaskTemplate.ContainerSpec?.Mounts?.length ? name : [],
  );
  if (users.length === 0) return;
  // The deployment has succeeded, even if the manager does not answer this request.
  for (const { name, path, services, omissions } of await listVolumes(client).catch(() => [])) {
    if (!services.some((each) => users.includes(each))) continue;
    for (const { title, detail, advice } of OMISSIONS.filter(({ kind }) =>
      omissions.includes(kind),
    ))
      stderr.write(`WARNING: ${escapeControls(path || name)} ${title}. ${detail} ${advice}\n`);
  }
}
