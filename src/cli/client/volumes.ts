import { ignoreNotFound, OperationalError } from "../../base/errors.ts";
import type { Volume, VolumeCopy } from "../engine-api/volume.ts";
import type { EngineClient } from "./client.ts";

export const VOLUMES_PATH = "/skein/volumes";

export function volumePath(name: string): string {
  return `${VOLUMES_PATH}/${encodeURIComponent(name)}`;
}

export function homeOf({ Copies: copies }: Volume): VolumeCopy | undefined {
  return copies.find(({ Role: role }) => role === "home" || role === "missing");
}

/** Returns no volumes if the daemon lacks the route, as Docker and earlier releases do. */
export async function listVolumes(client: EngineClient): Promise<readonly Volume[]> {
  return (await client.get<Volume[]>(VOLUMES_PATH).catch(ignoreNotFound)) ?? [];
}

/**
 * Returns the volumes whose home is the node with this hostname or id. They serve only for warnings,
 * so a failure counts as none: Docker and earlier releases do not have the route.
 */
export async function volumesAt(client: EngineClient, node: string): Promise<readonly Volume[]> {
  const volumes = await client.get<Volume[]>(VOLUMES_PATH).catch((error: unknown) => {
    if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
    return [];
  });
  return volumes.filter((each) => {
    const home = homeOf(each);
    return home !== undefined && (home.Hostname === node || home.NodeID.startsWith(node));
  });
}
