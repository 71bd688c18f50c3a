import { createHash } from "node:crypto";
import { open, readdir, readlink, stat } from "node:fs/promises";
import { basename, dirname, relative, resolve } from "node:path";
import { errnoOf } from "../../../../base/errors.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { SQLITE_HEADER } from "../../../../model/status/omissions.ts";
import { MOVED_LINK } from "../../../../model/task/origins.ts";
import { hostSourceOf, type Ancestor, type HostPath } from "../../core/up/host-path.ts";
import { PLACEHOLDER } from "../../../../model/task/data-identity.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { expandHome } from "../files/stack-data.ts";
import type { Project } from "../files/read-project.ts";

/** Files that programs rewrite, but that can also be read-only input. */
const LIVE_NAME = /^acme.*\.json$|\.(?:db|sqlite3?|log|state)$/;

/** Lists the sources of the project's bind mounts. */
export async function hostPathsOf(
  cli: Pick<CliEnvironment, "env">,
  { name: project, folder, model }: Project,
  isOnNode: boolean,
): Promise<readonly HostPath[]> {
  const paths: HostPath[] = [];
  for (const [service, { volumes = [] }] of model.services) {
    for (const use of volumes) {
      const written = hostSourceOf(use, model);
      // Windows paths and templates have a meaning only on the node.
      if (written === undefined || /^(?:\\|[A-Za-z]:[\\/])|\{\{/.test(written)) continue;
      const source = resolve(folder, expandHome(written, cli));
      // `${PWD}/data` is the same as `./data`.
      const isBeside = !/^[/~]/.test(written) || (folder !== "/" && isInside(source, folder));
      const kind = isBeside ? await kindOf(source) : await absoluteKindOf(source, isOnNode);
      paths.push({
        service,
        use,
        source,
        relative: isBeside ? relative(folder, source) : undefined,
        kind,
        hasFiles: kind !== "missing" && (await hasFiles(source)),
        looksLive: isBeside && (await looksLive({ source, kind, use }, folder).catch(() => false)),
        isMoved:
          kind === "missing" && (await readlink(source).catch(() => "")).startsWith(MOVED_LINK),
        ancestry: ancestryOf(project, source, isBeside ? folder : undefined),
      });
    }
  }
  return paths;
}

/** Also true for a file, and for a directory that cannot be read. */
export function hasFiles(source: string): Promise<boolean> {
  return readdir(source).then(
    (names) => names.some((name) => !PLACEHOLDER.test(name)),
    (error: unknown) => errnoOf(error) !== "ENOENT",
  );
}

async function looksLive(
  { source, kind, use }: Pick<HostPath, "source" | "kind" | "use">,
  folder: string,
): Promise<boolean> {
  // An empty directory is mounted for what will be put there.
  if (!(await hasFiles(source))) return true;
  const [{ uid, mode }, owner] = await Promise.all([stat(source), stat(folder)]);
  if (kind === "directory")
    return uid !== owner.uid || (await readdir(source)).some((name) => LIVE_NAME.test(name));
  const isPrivateJson = source.endsWith(".json") && (mode & 0o777) === 0o600;
  return LIVE_NAME.test(basename(source)) || (isPrivateJson && use.read_only !== true);
}

async function kindOf(source: string): Promise<HostPath["kind"]> {
  try {
    const stats = await stat(source);
    if (!stats.isFile()) return stats.isDirectory() ? "directory" : "special";
    const isState =
      stats.size === 0 || basename(source) === "acme.json" || (await isDatabase(source));
    return isState ? "stateFile" : "file";
  } catch (error) {
    // A path that this user cannot examine may still be usable for the engine.
    return errnoOf(error) === "ENOENT" ? "missing" : "special";
  }
}

/** Only a node can examine its own path. Nothing here is copied, so a file counts as a directory. */
async function absoluteKindOf(source: string, isOnNode: boolean): Promise<HostPath["kind"]> {
  const stats = isOnNode ? await stat(source).catch(() => undefined) : undefined;
  if (!stats) return "missing";
  return stats.isFile() || stats.isDirectory() ? "directory" : "special";
}

async function isDatabase(source: string): Promise<boolean> {
  const file = await open(source);
  try {
    const { buffer } = await file.read(Buffer.alloc(SQLITE_HEADER.length));
    return buffer.toString() === SQLITE_HEADER;
  } finally {
    await file.close();
  }
}

function ancestryOf(
  project: string,
  source: string,
  folder: string | undefined,
): HostPath["ancestry"] {
  const ancestor = (directory: string): Ancestor => ({
    name: clusterName(project, folder === undefined ? directory : relative(folder, directory)),
    subpath: relative(directory, source),
  });
  const above: Ancestor[] = [];
  for (let path = source; dirname(path) !== path; path = dirname(path)) {
    above.push(ancestor(dirname(path)));
  }
  return [ancestor(source), ...above];
}

/** Volumes and node labels keep these names, so the rule must never change. */
export function clusterName(project: string, path: string): string {
  // macOS and Linux spell the same accented name differently.
  const key = path.normalize("NFC");
  const hash = createHash("sha256").update(`${project}\0${key}`).digest("hex").slice(0, 8);
  const hint = basename(key)
    .replace(/[^A-Za-z0-9]+/g, "-")
    .replace(/^-|-$/g, "");
  return `${project.slice(0, 20)}_${hint.slice(0, 16) || "dir"}-${hash}`;
}
