import { access } from "node:fs/promises";
import { errnoOf } from "../../../base/errors.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { STAGING_PREFIX } from "../../../model/task/named-volumes.ts";
import { isPoolId, pooledPath } from "../../../model/task/pools.ts";
import type { EngineVolume } from "../engine.ts";
import type { JsonView } from "../json-view.ts";
import { exists, refusal } from "./directories.ts";
import { inspectData, type SharedStats } from "./identity.ts";
import { isSuperseded } from "./marks.ts";
import { birthMsOf } from "../../../model/task/data-identity.ts";

/** A reboot deletes these paths, and their services must start anyway. */
const SCRATCH_PATH = /^\/tmp\/[^/]+$/;

export async function describe(
  volume: JsonView,
  nodeId: string,
  shared?: SharedStats,
): Promise<EngineVolume> {
  const isLocal = isPlain(volume);
  const path = linkOf(volume);
  const isScratch = SCRATCH_PATH.test(path);
  const poolId = poolOf(volume);
  const data =
    isLocal &&
    !isScratch &&
    (await inspectData(filesOf(volume), path ? "directory" : "volume", shared));
  const [actual, former] = volume.at("Labels", LABELS.formerIdentity.key).text().split(" ");
  return {
    name: nameOf(volume),
    ...(path !== "" && { directory: { path, exists: isScratch || (await exists(path)) } }),
    ...(poolId !== "" && { poolId }),
    ...data,
    // A move into or out of a pool keeps the data, and so its identity.
    ...(data &&
      former &&
      data.identity === actual && { identity: former, relocatedMs: birthMsOf(actual) }),
    isPlain: isLocal,
    isSuperseded: isLocal && (await isSuperseded(volume.at("Mountpoint").text(), nodeId)),
  };
}

export async function directoryOf(volume: JsonView): Promise<string> {
  const own = await visible(volume.at("Mountpoint").text());
  const path = filesOf(volume);
  if (path !== own && !(await exists(path))) throw refusal(`${path} does not exist there`);
  return path;
}

/** Returns the path of a plain volume's files, which may be missing. */
export function filesOf(volume: JsonView): string {
  const isBound = linkOf(volume) !== "" || poolOf(volume) !== "";
  return (isBound ? volume.at("Options", "device") : volume.at("Mountpoint")).text();
}

/** Returns the ID of the pool that holds the files, or "". As for `linkOf`, a label is not enough. */
export function poolOf(volume: JsonView): string {
  const id = volume.at("Labels", LABELS.pool.key).text();
  const device = volume.at("Options", "device").text();
  return isPoolId(id) && device === pooledPath(id, nameOf(volume)) ? id : "";
}

/** Returns the labels that a copy of the volume gets. */
export function labelsOf(volume: JsonView): Labels {
  const own = [LABELS.pool.key, LABELS.formerIdentity.key];
  const entries = volume.at("Labels").entries();
  return Object.fromEntries(
    entries.flatMap(([key, value]) => (own.includes(key) ? [] : [[key, value.text()]])),
  );
}

/** Returns the path of a directory's record, or "". A label alone is not enough: deployers can create volumes. */
export function linkOf(volume: JsonView): string {
  const path = volume.at("Labels", LABELS.linkedPath.key).text();
  return path === volume.at("Options", "device").text() ? path : "";
}

export async function visible(path: string): Promise<string> {
  await access(path).catch((error: unknown) => {
    throw refusal(
      `skeind cannot open ${path} (${errnoOf(error)}): run it as root beside its engine`,
    );
  });
  return path;
}

export function isPlain(volume: JsonView): boolean {
  if (linkOf(volume) !== "" || poolOf(volume) !== "") return true;
  return volume.at("Driver").text() === "local" && volume.at("Options").entries().length === 0;
}

export function isStaging(name: string): boolean {
  return name.startsWith(STAGING_PREFIX);
}

export function stagingOf(volume: JsonView): string {
  return volume.at("Labels", LABELS.staging.key).text();
}

export function nameOf(volume: JsonView): string {
  return volume.at("Name").text();
}

export function volumePath(name: string): string {
  return `/volumes/${encodeURIComponent(name)}`;
}
