import { access } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errnoOf } from "../../base/errors.ts";
import { LABELS } from "../../model/labels/table.ts";
import { STAGING_PREFIX } from "../../model/task/named-volumes.ts";
import type { EngineVolume } from "../../worker/engine/engine.ts";
import type { JsonView } from "../../worker/engine/json-view.ts";
import { exists, refusal } from "./directories.ts";
import { inspectData } from "./identity.ts";

/** A file beside the volume's data directory. Containers do not see it, and `volume rm` deletes it. */
const MARK_FILE = "skein-superseded";
/** A reboot deletes these paths, and their services must start anyway. */
const SCRATCH_PATH = /^\/tmp\/[^/]+$/;

export async function describe(volume: JsonView): Promise<EngineVolume> {
  const isMarked = (): Promise<boolean> =>
    access(markPath(volume.at("Mountpoint").text())).then(
      () => true,
      () => false,
    );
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
    isSuperseded: isLocal && (await isMarked()),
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

export function markPath(directory: string): string {
  return join(dirname(directory), MARK_FILE);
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
