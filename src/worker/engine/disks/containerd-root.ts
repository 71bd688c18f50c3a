import { readFile } from "node:fs/promises";
import type { JsonView } from "../json-view.ts";

const DEFAULT_ROOT = "/var/lib/containerd";
/** A top-level key precedes the first table. Plugins have keys of the same name. */
const TABLE = /^[ \t]*\[/m;
const ROOT_KEY = /^[ \t]*root[ \t]*=[ \t]*(["'])(\/.*?)\1/m;

/**
 * Returns the directory of the images if containerd stores them. The engine does not report it, so
 * it comes from containerd's configuration.
 */
export async function imageStoreRoot(
  info: JsonView,
  configPath = "/etc/containerd/config.toml",
): Promise<string | undefined> {
  const status = info
    .at("DriverStatus")
    .items()
    .flatMap((pair) => pair.items());
  if (!status.some((each) => each.text().startsWith("io.containerd.snapshotter"))) return undefined;
  const [topLevel = ""] = (await readFile(configPath, "utf8").catch(() => "")).split(TABLE);
  return ROOT_KEY.exec(topLevel)?.[2] ?? DEFAULT_ROOT;
}
