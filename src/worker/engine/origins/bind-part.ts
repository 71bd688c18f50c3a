import { lstat, mkdir, realpath } from "node:fs/promises";
import { join } from "node:path";
import { makeMount, Mount_Type, type Mount } from "../../../model/generated/types.ts";
import { isInside } from "../../../model/task/directories.ts";
import { holdsSingleFile } from "../../../model/task/origins.ts";
import { refusal } from "../volumes/directories.ts";

/** Returns a bind mount of the mount's subpath. Like an engine, it creates missing directories. */
export async function bindPart(mount: Mount, files: string): Promise<Mount> {
  const { source: name, target, readonly, volumeOptions: { subpath = "" } = {} } = mount;
  const root = await realpath(files);
  let source = root;
  for (const part of subpath.split("/")) {
    const next = join(source, part);
    if (!holdsSingleFile(name) && !(await lstat(next).catch(() => undefined)))
      await mkdir(next, { recursive: true });
    source = await realpath(next).catch(() => "");
    // A container, or the node that sent the copy, may have put a link there.
    if (!isInside(source, root))
      throw refusal(`${subpath} is missing in volume ${name}, or is a link that leaves it`);
  }
  return makeMount({ type: Mount_Type.BIND, source, target, readonly });
}
