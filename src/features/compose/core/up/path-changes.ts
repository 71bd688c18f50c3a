import { err, ok, type Result } from "../../../../base/result.ts";
import { directoryNameOf, holdsSingleFile } from "../../../../model/task/origins.ts";
import { UNKNOWN, pathRecord, type PathRecord } from "./path-records.ts";
import type { HostPath } from "./host-path.ts";

// A path's data may be in one place while this machine has files at the path too. They take its place
// only if nothing that was written there is lost.

/** This machine's directory, compared with another one on it that has the data. */
export type FolderState =
  /** The other one is gone, or has not changed since it was deployed. */
  | "unwritten"
  /** This one has everything that was written there. */
  | "current"
  /** The other one has lost its files, and these are not known to be them. Needs consent. */
  | "unrelated"
  | "empty"
  | "inUse"
  | { readonly lacks: string };

/** Returns true if this machine's directory becomes the data. */
export function followsFolder(state: FolderState, former: string): Result<boolean, string> {
  if (state !== "inUse" && typeof state === "string") return ok(state !== "empty");
  const cause =
    state === "inUse"
      ? "which a container may still write"
      : `whose ${state.lacks} is missing, different or unreadable here`;
  return err(
    `has its data in ${former}, ${cause}. To move the data here, run "skein down" and copy it with "cp -a". ` +
      `To use the files here as they are, run "skein down" and rename ${former}. To go on using that, remove the copy here`,
  );
}

export interface FileSet {
  /** Covers names and contents. "" without files. */
  readonly digest: string;
  /** Latest time of modification, in milliseconds since 1970. */
  readonly time: number;
}

/** This machine's directory, compared with its volume. A side is undefined if it is too large or cannot be read. */
export interface VolumeState {
  readonly local: FileSet | undefined;
  /** Lines of the `UPDATE_LIST` for an update. */
  readonly listed?: readonly string[];
  /** True if the node was interrupted in an update. */
  readonly isUnfinished?: boolean;
  readonly volume?: FileSet & {
    /** True if the files last sent are unchanged, whatever was added. */
    readonly isIntact: boolean;
    /** True if the directory has fewer than half as many files, as a checkout without its ignored ones. */
    readonly isFuller: boolean;
    /** True if the volume has each of the directory's files, with the same contents. */
    readonly hasAllLocal?: boolean;
    /** One of the files last sent that has changed locally. */
    readonly outdated: string | undefined;
  };
}

export interface Sending {
  readonly action: "fill" | "update" | "none" | "withhold";
  readonly record: PathRecord | undefined;
}

export interface SendingInput extends VolumeState {
  readonly name: string;
  readonly sent: PathRecord | undefined;
  readonly isNew: boolean;
  /** True if the command runs on the volume's node. */
  readonly isOnHome: boolean;
}

export function isSent(local: FileSet | undefined, sent: PathRecord | undefined): boolean {
  return sent?.pending === "" && local?.digest === sent.digest;
}

/** True for a volume that was converted from a host path. A single file counts only while it seems to be written. */
export function isDataVolume(name: string, { kind }: HostPath): boolean {
  return holdsSingleFile(name) ? kind !== "file" : directoryNameOf(name) !== undefined;
}

/** Decides what a volume gets of the directory that it stands for. */
export function sendingOf(path: HostPath, input: SendingInput): Result<Sending, string> {
  const { name, sent, local, volume } = input;
  // An unchanged file keeps its time in the volume.
  const time = Math.max(local?.time ?? 0, volume?.time ?? 0);
  const record = local && pathRecord({ name, ...local, time });
  if (input.isNew) return ok({ action: "fill", record });
  const isData = path.use.read_only === false || isDataVolume(name, path);
  if (!path.hasFiles || isData || isSent(local, sent)) return ok({ action: "none", record: sent });
  if (record && input.isUnfinished === true) return ok({ action: "update", record });
  // A single file that began empty has no record.
  const sentDigest = sent?.digest ?? (holdsSingleFile(name) ? "" : undefined);
  const isUnwritten =
    !!volume &&
    (volume.digest === sentDigest ||
      (volume.digest !== "" && sent?.pending.split(",").includes(volume.digest) === true));
  // The files of a volume that began empty are data, even if this machine has a copy.
  if (record && volume?.digest === record.digest && (isUnwritten || sentDigest !== ""))
    return ok({ action: "none", record: { ...record, time: volume.time } });
  if (volume?.isFuller === true && volume.isIntact) return ok({ action: "withhold", record: sent });
  if (record && isUnwritten) return ok({ action: "update", record });
  return withheld(input);
}

function withheld({ name, sent, volume, isOnHome }: SendingInput): Result<Sending, string> {
  const choices = `To keep the volume as it is, add :rw to the mount. ${replacingAdvice(name)}`;
  if (volume?.isIntact === true && volume.outdated !== undefined) {
    return err(
      `has a change in ${volume.outdated}, but containers have added files to its volume. ${choices}, ` +
        "and give the directories that they write named volumes",
    );
  }
  if (isOnHome && sent?.digest === "")
    return err(
      `has files on this host, but a deployment from elsewhere began with an empty volume. ${choices}`,
    );
  const isWritten = volume !== undefined && (!volume.isIntact || sent?.digest === "");
  return ok({
    action: "withhold",
    record: isWritten ? pathRecord({ name, digest: UNKNOWN, ...sent, isWritten }) : sent,
  });
}

export function replacingAdvice(name: string): string {
  return `To delete its files and use those here, run "skein down" and "skein volume rm ${name}"`;
}
