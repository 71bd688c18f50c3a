import { lstatSync, readFileSync, readdirSync, readlinkSync, statSync, type Stats } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { errnoOf } from "../../../../base/errors.ts";
import { err, ok, type Result } from "../../../../base/result.ts";
import { ARCHIVE_LIMITS, type ArchiveEntry } from "../../../../model/task/task-file.ts";
import { hasAccess, type Owner } from "../../core/up/file-access.ts";
import type { HostPath } from "../../core/up/host-path.ts";
import type { Copy } from "../../core/up/rewrite-paths.ts";
import { formatBytes } from "../../../../cli/format/quantity.ts";

/** The most that a secret holds. */
const CHUNK_BYTES = 500 * 1024 - 1;
const READABLE_BY_OTHERS = 0o004;
/** Such files are often readable for all, so that a container's user can read them. */
const PRIVATE_NAME = /\.(?:env|key|pem|p12|pfx|jks)$|^\.env|^id_|secret|passw|credential|token/i;
/** This byte of a gzip header names the system that wrote it. Source: RFC 1952. */
const GZIP_SYSTEM_OFFSET = 9;

/** The engine creates a missing source like this. */
export const EMPTY_DIRECTORY: ArchiveEntry = {
  path: "",
  type: "directory",
  mode: 0o755,
  uid: 0,
  gid: 0,
  content: "",
};

/** Reads a file or a directory. The error completes a sentence about why it cannot travel. */
export function readCopy({ source, kind }: HostPath, owner?: Owner): Result<Copy, string> {
  const tree = kind === "missing" ? ok([EMPTY_DIRECTORY]) : readTree(source);
  if (!tree.ok) return tree;
  const entries = tree.value.map((entry) => ({ ...entry, ...owner }));
  const restricted = entries.filter((entry) => !hasAccess(entry, "read"));
  // The API returns the data of a config, but never that of a secret.
  const objects = entries.some((entry) => isPrivate(entry, source)) ? "secrets" : "configs";
  const [root] = entries;
  const data = Buffer.from(root?.content ?? "", "base64");
  // Every node can mount a plain secret or config, but it cannot be empty.
  if (data.length > 0 && data.length <= CHUNK_BYTES) {
    return ok({ kind: objects, chunks: [data], file: root, restricted });
  }
  const archive = gzipSync(JSON.stringify(entries));
  archive[GZIP_SYSTEM_OFFSET] = 0xff;
  if (archive.length > ARCHIVE_LIMITS.compressedBytes) {
    return err(`has more than ${formatBytes(ARCHIVE_LIMITS.compressedBytes)} after compression`);
  }
  const chunks = Array.from({ length: Math.ceil(archive.length / CHUNK_BYTES) }, (_, index) =>
    archive.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES),
  );
  return ok({ kind: objects, chunks, file: undefined, restricted });
}

/**
 * Like a bind mount, follows `source` if it is a link, and no link inside it. Synchronous calls are
 * faster for thousands of small files.
 */
function readTree(source: string): Result<readonly ArchiveEntry[], string> {
  const entries: ArchiveEntry[] = [];
  const paths = [""];
  let bytes = 0;
  for (const path of paths) {
    const file = join(source, path);
    const subject = path === "" ? "" : `contains ${path}, which `;
    try {
      const stats = (path === "" ? statSync : lstatSync)(file);
      const type = typeOf(stats);
      if (type === undefined) return err(`${subject}is a socket, pipe or device`);
      bytes += type === "file" ? stats.size : 0;
      if (bytes > ARCHIVE_LIMITS.bytes)
        return err(`has more than ${formatBytes(ARCHIVE_LIMITS.bytes)}`);
      const names = type === "directory" ? readdirSync(file) : [];
      if (paths.length + names.length > ARCHIVE_LIMITS.entries) {
        return err(`has more than ${ARCHIVE_LIMITS.entries} entries`);
      }
      paths.push(...names.sort().map((name) => join(path, name)));
      const { uid, gid } = stats;
      // Only Linux gives every link all permissions.
      const mode = type === "link" ? 0o777 : stats.mode & 0o777;
      entries.push({ path, type, mode, uid, gid, content: contentOf(file, type) });
    } catch (error) {
      if (errnoOf(error) === "") throw error;
      return err(`${subject}cannot be read (${errnoOf(error)})`);
    }
  }
  return ok(entries);
}

function isPrivate({ path, mode, content }: ArchiveEntry, source: string): boolean {
  return (
    (mode & READABLE_BY_OTHERS) === 0 ||
    PRIVATE_NAME.test(basename(path === "" ? source : path)) ||
    Buffer.from(content, "base64").includes("PRIVATE KEY")
  );
}

function typeOf(stats: Stats): ArchiveEntry["type"] | undefined {
  if (stats.isSymbolicLink()) return "link";
  if (stats.isDirectory()) return "directory";
  return stats.isFile() ? "file" : undefined;
}

function contentOf(file: string, type: ArchiveEntry["type"]): string {
  if (type === "directory") return "";
  return type === "link" ? readlinkSync(file) : readFileSync(file, "base64");
}
