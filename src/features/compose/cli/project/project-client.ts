import { errorCodeOf } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import {
  makeProjectRecord,
  type ProjectRecord,
  type ReleaseContents,
} from "../../../../model/generated/types.ts";
import { projectRecord, releaseContents } from "../../json/project-json.ts";
import { ignoreFailure } from "../../../images/cli/inspect-image.ts";

export function projectPath(name: string): string {
  return `/skein/projects/${encodeURIComponent(name)}`;
}

/** Returns undefined if the managers keep no records. */
export async function listProjects(
  client: EngineClient,
  name?: string,
): Promise<readonly ProjectRecord[] | undefined> {
  try {
    const projects = await client.get<unknown[]>("/skein/projects", { name });
    return projects.map((each) => projectRecord.read(each, ""));
  } catch (error) {
    // An older daemon takes it for a request to the engine, which only an admin may make.
    if (["notFound", "permissionDenied"].includes(errorCodeOf(error))) return undefined;
    throw error;
  }
}

/** Returns an empty record for an unknown project, and undefined if the managers keep no records. */
export async function readProjectRecord(
  client: EngineClient,
  name: string,
): Promise<ProjectRecord | undefined> {
  const found = await listProjects(client, name);
  return found && (found[0] ?? makeProjectRecord({ name }));
}

export async function readRelease(
  client: EngineClient,
  name: string,
  number: number,
): Promise<ReleaseContents> {
  return releaseContents.read(await client.get(`${projectPath(name)}/releases/${number}`), "");
}

/** After this, the leader no longer rolls the last release back. Older managers refuse it, and have no trials. */
export async function endTrial(client: EngineClient, name: string): Promise<void> {
  await client.post(`${projectPath(name)}/update`, { EndsTrial: true }).catch(ignoreFailure);
}
