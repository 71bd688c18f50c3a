import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { itemAt } from "../../../base/assert.ts";
import { OperationalError } from "../../../base/errors.ts";
import type { ContainerSpec } from "../../../model/generated/types.ts";
import {
  ARCHIVE_LIMITS,
  mountedPaths,
  type ArchiveEntry,
  type TaskFile,
} from "../../../model/task/task-file.ts";
import type { MemoryFile } from "../memory-files.ts";
import type { EngineSecurity } from "./docker-security.ts";

/** Leaves room for base64 and for the entries' paths. */
const MAX_JSON_BYTES = 2 * ARCHIVE_LIMITS.bytes;

/** Returns what to write for a container. Each of its `mountedPaths` is named by its index. */
export async function memoryFilesOf(
  spec: ContainerSpec,
  files: readonly TaskFile[],
  { rootUid, rootGid }: EngineSecurity,
): Promise<readonly MemoryFile[]> {
  const all: MemoryFile[] = [];
  for (const { target, index, chunks } of mountedPaths(spec)) {
    const root = String(index);
    if (chunks) {
      const archive = Buffer.concat(chunks.map((at) => itemAt(files, at).data));
      all.push(...(await unpack(archive, target)).map((entry) => memoryFileOf(root, entry)));
    } else {
      all.push({ ...itemAt(files, index), path: root });
    }
  }
  return all.map((file) => ({ ...file, uid: rootUid + file.uid, gid: rootGid + file.gid }));
}

function memoryFileOf(root: string, { content, ...entry }: ArchiveEntry): MemoryFile {
  return {
    ...entry,
    path: entry.path === "" ? root : `${root}/${entry.path}`,
    data: Buffer.from(content, entry.type === "link" ? "utf8" : "base64"),
  };
}

async function unpack(archive: Uint8Array, target: string): Promise<readonly ArchiveEntry[]> {
  // The cause is dropped, because a syntax error quotes data that may be secret.
  const entries = await promisify(gunzip)(archive, { maxOutputLength: MAX_JSON_BYTES })
    .then((json): unknown => JSON.parse(json.toString()))
    .catch(() => undefined);
  if (isTree(entries)) return entries;
  throw new OperationalError(
    "invalidArgument",
    `Cannot mount "${target}": its secrets or configs are not a valid archive; run skein up again`,
  );
}

/** True if each entry lies directly in an earlier directory, so that none is written through a link. */
function isTree(entries: unknown): entries is readonly ArchiveEntry[] {
  if (!Array.isArray(entries) || entries.length > ARCHIVE_LIMITS.entries) return false;
  const types = new Map<string, ArchiveEntry["type"]>();
  for (const entry of entries as readonly unknown[]) {
    if (!isEntry(entry) || types.has(entry.path)) return false;
    const [, parent = "", name = ""] = /^(?:([^]+)\/)?([^/]*)$/.exec(entry.path) ?? [];
    const isPlaced =
      types.size === 0
        ? entry.path === "" && entry.type !== "link"
        : types.get(parent) === "directory" && !["", ".", ".."].includes(name);
    if (!isPlaced) return false;
    types.set(entry.path, entry.type);
  }
  return types.size > 0;
}

function isEntry(value: unknown): value is ArchiveEntry {
  const { path, type, mode, uid, gid, content } = (value ?? {}) as Record<string, unknown>;
  const isUpTo = (number: unknown, max: number): boolean =>
    typeof number === "number" && Number.isInteger(number) && number >= 0 && number <= max;
  return (
    typeof path === "string" &&
    // Two names that are not valid Unicode could become the same file name.
    Buffer.from(path).toString() === path &&
    typeof content === "string" &&
    (type === "file" || type === "directory" || type === "link") &&
    isUpTo(mode, 0o777) &&
    [uid, gid].every((id) => isUpTo(id, 2 ** 32 - 2))
  );
}
