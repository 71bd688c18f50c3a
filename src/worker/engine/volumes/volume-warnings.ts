import { OperationalError } from "../../../base/errors.ts";
import { ownValue } from "../../../base/object/own-value.ts";
import type { Driver, Mount, Task } from "../../../model/generated/types.ts";
import { isConvertedPart } from "../../../model/task/origins.ts";
import { tmpfsOptionsOf } from "../../../model/task/tmpfs-options.ts";
import type { JsonView } from "../json-view.ts";
import type { DockerHttp } from "../docker/docker-http.ts";

/** Mount options that an engine silently drops before the given version. */
const RECENT_OPTIONS: readonly (readonly [
  name: string,
  api: string,
  engine: number,
  isSet: (mount: Mount) => boolean,
])[] = [
  [
    "bind-recursive=readonly",
    "1.44",
    25,
    (mount) => mount.bindOptions?.readonlyforcerecursive === true,
  ],
  [
    "volume-subpath",
    "1.45",
    26,
    (mount) => (mount.volumeOptions?.subpath ?? "") !== "" && !isConvertedPart(mount),
  ],
  [
    "tmpfs options",
    "1.46",
    27,
    (mount) => tmpfsOptionsOf(mount.tmpfsOptions?.options ?? "").length > 0,
  ],
];

/** Lists ignored mount settings. The engine applies a volume's driver and options only at creation. */
export async function volumeWarnings(
  http: DockerHttp,
  { spec }: Task,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const warnings = new Set<string>();
  for (const mount of spec.container?.mounts ?? []) {
    const { source, target, volumeOptions } = mount;
    const driver = volumeOptions?.driverConfig;
    try {
      for (const [name, api, engine, isSet] of RECENT_OPTIONS) {
        if (!isSet(mount) || (await http.supports(api))) continue;
        warnings.add(
          `this node ignores ${name} of mount ${target}: install Docker Engine ${engine} or newer`,
        );
      }
      if (source === "" || driver === undefined) continue;
      const volume = await http.call({ path: `/volumes/${encodeURIComponent(source)}` }, signal);
      const fields = differingSettings(driver, volume).join(", ");
      if (fields === "") continue;
      warnings.add(
        `volume ${source} already exists on this node and keeps its old settings (${fields}): use a new volume name, or remove the volume`,
      );
    } catch (error) {
      // The volume does not exist yet, or the engine is unavailable and the task's next call fails.
      if (!signal.aborted && !(error instanceof OperationalError)) throw error;
    }
  }
  return [...warnings];
}

/** Returns names only, because values may contain passwords. A mount without options accepts any. */
export function differingSettings({ name, options }: Driver, volume: JsonView): readonly string[] {
  const driver = volume.at("Driver").text();
  if (name !== "" && withoutDefaultTag(name) !== withoutDefaultTag(driver)) return ["driver"];
  const stored = volume.at("Options");
  const storedKeys = stored.entries().map(([key]) => key);
  // The engine does not know the options of a plugin's volume that another node created.
  const isUnknown = driver !== "local" && storedKeys.length === 0;
  if (isUnknown || Object.keys(options).length === 0) return [];
  return [...new Set([...storedKeys, ...Object.keys(options)])]
    .filter((key) => (ownValue(options, key) ?? "") !== stored.at(key).text())
    .map((key) => `option ${key}`);
}

function withoutDefaultTag(plugin: string): string {
  return plugin.replace(/:latest$/, "");
}
