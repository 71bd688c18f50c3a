// While a context's host does not answer, another manager serves its commands. That substitute's
// directories, containers and volumes are not the ones that the user means.

import type { EngineClient } from "../../../../cli/client/client.ts";
import { refuse } from "../../../../cli/command.ts";
import type { Info } from "../../../../cli/engine-api/system.ts";
import { homeOf } from "../../../volumes/cli/volume-client.ts";
import type { Project } from "../files/read-project.ts";
import { existingVolumes } from "./project-volumes.ts";
import { declaredVolumes } from "./recorded-volumes.ts";

/** Returns "" if the context's host is no longer a manager. */
export function ownNodeIdOf({ cluster }: EngineClient, info: Info): string {
  return (cluster?.usesSubstitute ? cluster.own.nodeId : info.Swarm?.NodeID) ?? "";
}

/** Lists objects of the host's engine, or none if a substitute answers. */
export async function listOnOwnHost<T>(
  client: EngineClient,
  ...request: Parameters<EngineClient["get"]>
): Promise<readonly T[]> {
  // The request itself may change the manager.
  const listed = await client.get<T[]>(...request);
  return client.cluster?.usesSubstitute ? [] : listed;
}

export function requireOwnHost({ cluster }: EngineClient, subject: string): void {
  if (!cluster?.usesSubstitute) return;
  const { host, own } = cluster;
  const first =
    own.nodeId === undefined
      ? "Make that host a manager again"
      : `Repeat the command with "skein -H ${own.host}", which waits for that host`;
  refuse(
    `${subject} may have data on ${own.host}, which ${host} cannot check. ` +
      `${first}, or choose the other host with "skein -H ${host}"`,
  );
}

/** Before the first deployment, `docker compose` may still write to the host's volumes. */
export async function checkUnclaimedVolumes(client: EngineClient, project: Project): Promise<void> {
  if (!client.cluster?.usesSubstitute) return;
  const volumes = await existingVolumes({ client }, declaredVolumes(project, false));
  const unclaimed = volumes.find((each) => !homeOf(each));
  if (unclaimed) requireOwnHost(client, `volume ${unclaimed.name}`);
}
