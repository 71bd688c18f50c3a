import { OperationalError } from "../../../base/errors.ts";
import { ownValue } from "../../../base/object/own-value.ts";
import type { Driver, Task } from "../../../model/generated/types.ts";
import type { JsonView } from "../json-view.ts";
import type { DockerHttp } from "./docker-http.ts";

/** The engine applies a mount's driver and options only when it creates the volume. */
export async function volumeWarnings(
  http: DockerHttp,
  { spec }: Task,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const warnings = new Set<string>();
  for (const { source, volumeOptions } of spec?.container?.mounts ?? []) {
    const driver = volumeOptions?.driverConfig;
    if (source === "" || driver === undefined) continue;
    try {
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
