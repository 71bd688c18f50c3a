import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import {
  jobsWithOwnVolumes,
  withJobVolumes,
  type JobVolumeState,
} from "../../core/up/job-volumes.ts";
import type { Project } from "../files/read-project.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import { composeNameOf } from "../../core/project/project-services.ts";

interface JobVolumeOptions extends Pick<JobVolumeState, "recorded" | "renewing"> {
  readonly existing: readonly Service[];
  readonly selected: ReadonlySet<string>;
}

/** Gives each job one volume for each anonymous one in its file, and warns if its data is on several nodes. */
export async function nameJobVolumes(
  { client, stderr }: CommandContext,
  project: Project,
  { existing, selected, ...state }: JobVolumeOptions,
): Promise<Project> {
  if (jobsWithOwnVolumes(project.model).length === 0) return project;
  const [cluster, volumes] = await Promise.all([readPathCluster(client), listVolumes(client)]);
  // Without a home, the one name would stand for another volume on each node.
  if (!cluster.hasHomes || !cluster.hasGroups) return project;
  const deployed = new Map(existing.map((each) => [composeNameOf(project.name, each), each]));
  const { model, warnings } = withJobVolumes(project.model, { ...state, volumes, deployed });
  writeLines(
    stderr,
    [...selected].flatMap((key) => warnings.get(key) ?? []),
  );
  return { ...project, model };
}
