import { createHash } from "node:crypto";
import { posix } from "node:path";
import { pipeline, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { extract } from "tar-stream";
import { messageOf } from "../../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { ExitError } from "../../../../cli/exit.ts";
import type { PathRecord } from "../../core/up/path-records.ts";
import { volumePath } from "../../../volumes/cli/volume-client.ts";
import { isSent, type FileSet, type VolumeState } from "../../core/up/path-changes.ts";
import { hashOf } from "./compare-folders.ts";
import { archiveFor } from "./fill-volume.ts";
import { PLACEHOLDER } from "../../../../model/task/data-identity.ts";
import { SINGLE_FILE } from "../../../../model/task/origins.ts";
import { UPDATE_LIST, listedFile } from "../../../../model/task/sent-files.ts";

/** A deployment reads this much of a directory, and after a change downloads as much of its volume. */
const MAX_BYTES = 256 << 20;
const MAX_FILES = 50_000;

type Listing = ReadonlyMap<string, FileSet>;

export interface VolumeSource {
  readonly name: string;
  readonly directory: string;
  readonly isNew: boolean;
  readonly sent: PathRecord | undefined;
  /** Paths in the volume at which the engine creates mount points. */
  readonly mountPoints: readonly string[];
}

/** Reads the volume only if the directory has changed since it was sent. */
export async function compareVolume(
  context: CommandContext,
  { name, directory, isNew, sent, mountPoints }: VolumeSource,
): Promise<VolumeState> {
  // A database that has run on this machine leaves files that the user cannot read.
  const here = await listArchive(archiveFor(name, context, directory), mountPoints).catch(
    (error: unknown): undefined => {
      if (!(error instanceof ExitError)) throw error;
    },
  );
  context.interrupt.throwIfAborted();
  const local = here && fileSetOf([...here]);
  if (!here || isNew || sent?.isWritten === true || isSent(local, sent)) return { local };
  const archive = context.client.download(`${volumePath(name)}/export`, { query: { live: true } });
  let there: Listing | undefined;
  let unfinished: readonly string[] | undefined;
  try {
    there = await listArchive(archive, mountPoints, (lines) => (unfinished = lines));
  } catch (error) {
    context.interrupt.throwIfAborted();
    if (!sent?.digest) return { local };
    refuse(
      `${directory} has changed, but cannot be compared with volume ${name}: ${messageOf(error)}. ` +
        "To keep the volume as it is, add :rw to the mount",
    );
  }
  if (!there)
    return {
      local,
      volume: { digest: "large", time: 0, isIntact: false, isFuller: true, outdated: undefined },
    };
  // An empty single file counts as an empty directory, but an update must list it.
  const files = [...there].filter(
    ([path, { digest }]) => path !== SINGLE_FILE || digest !== sha256(""),
  );
  const old = files.filter(([, { time }]) => time <= (sent?.time ?? 0));
  const isIntact = fileSetOf(old).digest === sent?.digest;
  const outdated = old.find(([path, { digest }]) => here.get(path)?.digest !== digest)?.[0];
  const hasAllLocal = [...here].every(([path, { digest }]) => there.get(path)?.digest === digest);
  const isFuller = old.length > 2 * here.size;
  return {
    local,
    listed: [...new Set([...(unfinished ?? linesOf(there)), ...linesOf(here)])],
    isUnfinished: unfinished !== undefined,
    volume: { ...fileSetOf(files), isIntact, isFuller, hasAllLocal, outdated },
  };
}

/** Omits owners and modes, which entrypoints change. Returns undefined above the limits. */
async function listArchive(
  archive: AsyncIterable<Uint8Array>,
  omitted: readonly string[],
  onList?: (lines: readonly string[]) => void,
): Promise<Listing | undefined> {
  const entries = extract();
  // A failure ends the loop below.
  pipeline(Readable.from(archive), entries, () => undefined);
  const files = new Map<string, FileSet>();
  const keyOf = (name: string): string => posix.normalize(name).normalize("NFC");
  let bytes = 0;
  for await (const entry of entries) {
    const { name, type, size, linkname, mtime } = entry.header;
    bytes += size;
    if (bytes > MAX_BYTES || files.size >= MAX_FILES) return undefined;
    if (keyOf(name) === UPDATE_LIST) {
      const lines = (await text(entry as AsyncIterable<Buffer>)).split("\n");
      onList?.(lines);
      continue;
    }
    const [path, hash] = [keyOf(name), await hashOf(entry as AsyncIterable<Buffer>)];
    if (
      type === "directory" ||
      (size === 0 && omitted.includes(path)) ||
      PLACEHOLDER.test(posix.basename(path))
    )
      continue;
    // Which of two hard links has the contents depends on the order in the directory.
    const link =
      type === "link" ? files.get(keyOf(linkname ?? ""))?.digest : linkname && sha256(linkname);
    files.set(path, { digest: link ?? hash, time: mtime?.getTime() ?? 0 });
  }
  return files;
}

function fileSetOf(files: readonly (readonly [string, FileSet])[]): FileSet {
  const lines = files.map(([path, { digest }]) => `${path}\0${digest}\0`).sort();
  const digest = sha256(lines.join("")).slice(0, 16);
  return {
    digest: files.length === 0 ? "" : digest,
    time: files.reduce((latest, [, { time }]) => Math.max(latest, time), 0),
  };
}

function linesOf(files: Listing): readonly string[] {
  return [...files].map(([path, { digest }]) => sha256(listedFile(path, digest)));
}

function sha256(data: string): string {
  return createHash("sha256").update(data).digest("hex");
}
