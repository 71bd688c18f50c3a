import { ignoreNotFound, OperationalError } from "../../../base/errors.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { EngineClient } from "../../../cli/client/client.ts";
import { jsonLines } from "../../../cli/client/json-lines.ts";
import type {
  Conversion,
  Point,
  VolumeCopy,
  VolumeProgress,
  VolumeSummary,
} from "../../../model/generated/types.ts";
import { conversion, volumeCopy, volumeProgress, volumeSummary } from "../json/volume-json.ts";
import { listOf } from "../../../api/json/codec/values.ts";
import { volumePoint } from "../json/point-json.ts";

export const VOLUMES_PATH = "/skein/volumes";

export function volumePath(name: string): string {
  return `${VOLUMES_PATH}/${encodeURIComponent(name)}`;
}

export function homeOf({ copies }: VolumeSummary): VolumeCopy | undefined {
  return copies.find(({ role }) => role === "home" || role === "missing");
}

export async function getVolumes(
  client: EngineClient,
  query: { readonly size?: boolean } = {},
): Promise<readonly VolumeSummary[]> {
  return listOf(volumeSummary).read(await client.get(VOLUMES_PATH, query), "");
}

export async function getPoints(client: EngineClient, name: string): Promise<readonly Point[]> {
  return listOf(volumePoint).read(await client.get(`${volumePath(name)}/points`), "");
}

/** Returns no volumes if the daemon lacks the route, as Docker and earlier releases do. */
export async function listVolumes(client: EngineClient): Promise<readonly VolumeSummary[]> {
  return (await getVolumes(client).catch(ignoreNotFound)) ?? [];
}

/**
 * Returns the volumes whose home is the node with this name or id. They serve only for warnings,
 * so a failure counts as none: Docker and earlier releases do not have the route.
 */
export async function volumesAt(
  client: EngineClient,
  node: string,
): Promise<readonly VolumeSummary[]> {
  const volumes = await getVolumes(client).catch((error: unknown) => {
    if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
    return [];
  });
  if (volumes.length === 0) return [];
  const found = await client.get<Node>(`/nodes/${encodeURIComponent(node)}`).catch(ignoreNotFound);
  return volumes.filter((each) => found !== undefined && homeOf(each)?.nodeId === found.ID);
}

/** Deletes copies with their data, and returns them. */
export async function removeVolume(
  client: EngineClient,
  name: string,
  query: {
    readonly node?: string | undefined;
    readonly superseded?: boolean | undefined;
    readonly keep?: true | undefined;
  } = {},
): Promise<readonly VolumeCopy[]> {
  return listOf(volumeCopy).read(await client.delete<unknown>(volumePath(name), query), "");
}

/** Yields the progress of a move, which ends when the caller stops reading. */
export function moveVolume(
  client: EngineClient,
  name: string,
  query: {
    readonly node?: string | undefined;
    readonly replace?: boolean | undefined;
    readonly stopAtWarning?: boolean | undefined;
    readonly join?: boolean | undefined;
  },
): AsyncGenerator<VolumeProgress> {
  return progressOf(client.download(`${volumePath(name)}/move`, { query }));
}

/** Copies a volume to an empty one, or checks that. Returns the last step. */
export async function copyVolume(
  client: EngineClient,
  name: string,
  query: Readonly<Record<string, string | boolean>>,
  onProgress?: (progress: VolumeProgress) => void,
): Promise<VolumeProgress> {
  for await (const progress of progressOf(client.download(`${volumePath(name)}/copy`, { query }))) {
    if (["copied", "vacant", "occupied"].includes(progress.step)) return progress;
    onProgress?.(progress);
  }
  throw new OperationalError("unavailable", "The daemon ended its response early: is it stopping?");
}

/** Converts a directory to a volume or back, or checks that. Returns the last step. */
export async function convertVolume(
  client: EngineClient,
  name: string,
  query: { readonly node: string; readonly path: string; readonly check?: boolean },
  onProgress?: (progress: Conversion) => void,
): Promise<Conversion> {
  for await (const line of resultLines(client.download(`${volumePath(name)}/convert`, { query }))) {
    const progress = conversion.read(line, "");
    if (progress.step !== "copying") return progress;
    onProgress?.(progress);
  }
  throw new OperationalError("unavailable", "The daemon ended its response early: is it stopping?");
}

/** Yields the progress of `--move-volumes`, which continues when the caller stops reading. */
export function drainNode(client: EngineClient, node: string): AsyncGenerator<VolumeProgress> {
  return progressOf(client.download(`/skein/nodes/${encodeURIComponent(node)}/drain`, {}));
}

async function* progressOf(body: AsyncIterable<Uint8Array>): AsyncGenerator<VolumeProgress> {
  for await (const line of resultLines(body)) yield volumeProgress.read(line, "");
}

export interface ImportOptions {
  /** If undefined, the leader chooses. */
  readonly node?: string | undefined;
  readonly replace?: boolean | undefined;
  /** Replaces the files of an existing volume that the archive lists. */
  readonly update?: boolean;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Creates a volume from a tar archive. It appears only when it is complete. */
export async function importVolume(
  client: EngineClient,
  name: string,
  upload: AsyncIterable<Uint8Array>,
  { labels = {}, ...rest }: ImportOptions,
): Promise<VolumeSummary> {
  const query = { ...rest, labels: JSON.stringify(labels) };
  const response = client.download(`${volumePath(name)}/import`, { query, upload });
  for await (const line of resultLines(response)) return volumeSummary.read(line, "");
  throw new OperationalError("unavailable", "The daemon ended its response early: is it stopping?");
}

/** Parses JSON lines, and throws the first that has an `Error`. */
export async function* resultLines<T>(body: AsyncIterable<Uint8Array>): AsyncGenerator<T> {
  for await (const value of jsonLines<{ readonly Error?: string }>(body)) {
    if (value.Error !== undefined) throw new OperationalError("aborted", value.Error);
    yield value as T; // The type that the API documents for this path.
  }
}
