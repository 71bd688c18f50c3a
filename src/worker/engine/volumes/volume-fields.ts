import { access } from "node:fs/promises";
import { errnoOf } from "../../../base/errors.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { STAGING_PREFIX } from "../../../model/task/named-volumes.ts";
import type { EngineVolume } from "../engine.ts";
import type { JsonView } from "../json-view.ts";
import { exists, refusal } from "./directories.ts";
import { inspectData } from "./identity.ts";
import { isSuperseded } from "./marks.ts";

/** A reboot deletes these paths, and their services must start anyway. */
const SCRATCH_PATH = /^\/tmp\/[^/]+$/;

export async function describe(volume: JsonView, nodeId: string): Promise<EngineVolume> {
  const isLocal = isPlain(volume);
  const path = linkOf(volume);
  const isScratch = SCRATCH_PATH.test(path);
  const data =
    isLocal &&
    !isScratch &&
    (await inspectData(path || volume.at("Mountpoint").text(), path ? "directory" : "volume"));
  return {
    name: nameOf(volume),
    ...(path !== "" && { directory: { path, exists: isScratch || (await exists(path)) } }),
    ...data,
    isPlain: isLocal,
    isSuperseded: isLocal && (await isSuperseded(volume.at("Mountpoint").text(), nodeId)),
  };
}

export async function directoryOf(volume: JsonView): Promise<string> {
  const [own, path] = [await visible(volume.at("Mountpoint").text()), linkOf(volume)];
  if (path !== "" && !(await exists(path))) throw refusal(`${path} does not exist there`);
  return path || own;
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
  if (linkOf(volume) !== "") return true;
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
