import { Mount_Type, type Mount, type TaskSpec } from "../generated/types.ts";
import type { Directory } from "../labels/schema/volume-types.ts";
import { LABELS } from "../labels/table.ts";

export function directoriesOf({ container }: TaskSpec): readonly Directory[] {
  return LABELS.directories.read(container?.labels) ?? [];
}

/** Returns the source of a bind mount, or the device of a volume that only wraps one. */
export function hostPathOf({ type, source, volumeOptions }: Mount): string | undefined {
  if (type === Mount_Type.BIND) return source;
  const { o: options = "", device } = volumeOptions?.driverConfig?.options ?? {};
  return /\br?bind\b/.test(options) ? device : undefined;
}

/** True for the directory itself too. */
export function isInside(path: string, directory: string): boolean {
  return path === directory || path.startsWith(directory.replace(/\/?$/, "/"));
}
