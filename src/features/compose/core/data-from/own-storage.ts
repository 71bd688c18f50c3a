// A copy writes only volumes of its own. Every other mount is read-only, or refused.

import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { isInside } from "../../../../model/task/directories.ts";
import {
  SINGLE_FILE,
  convertedName,
  convertedNames,
  holdsSingleFile,
} from "../../../../model/task/origins.ts";
import { isOnEveryNode, systemPathKindOf } from "../../../../model/task/system-paths.ts";
import { isExternal, type ComposeVolume } from "../fields/read-resources.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import { scopedName } from "../model.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import type { Report } from "../report.ts";
import { isWritten, reportPath, type HostPath } from "../up/host-path.ts";
import { OVERRIDE } from "./isolate.ts";

/** A read-only mount does not protect a socket or a device. */
const WITH_SOCKETS = /^\/(?:(?:var)?$|(?:dev|proc|run|var\/run)(?:\/|$))/;

export interface StorageFacts {
  readonly project: string;
  /** With the names that they have in the original. */
  readonly paths: readonly HostPath[];
  readonly volumes: ReadonlyMap<string, VolumeSummary>;
  /** False unless this command copies the data. */
  readonly isFilling: boolean;
  /** Returns a name that differs from that of any path, so that nothing ever puts the copy back there. */
  readonly ownName: (original: string) => string;
}

export interface OwnStorage {
  readonly model: ProjectModel;
  /** The original's directory or volume, by the name of the volume that replaces a path. */
  readonly sources: ReadonlyMap<string, string>;
}

interface Replacement {
  readonly name: string;
  readonly subpath: string;
  readonly source?: string;
}

export function hasEarlierState(volume: VolumeSummary | undefined): boolean {
  return (
    volume?.history !== undefined ||
    volume?.standby !== undefined ||
    volume?.backup?.last !== undefined
  );
}

export function withOwnStorage(
  model: ProjectModel,
  facts: StorageFacts,
  report: Report,
): OwnStorage {
  const volumes = new Map(model.volumes);
  const sources = new Map<string, string>();
  const own = (use: VolumeUse, key: string): VolumeUse => {
    const path = facts.paths.find((each) => each.use === use);
    if (!path) {
      if (use.read_only !== true && isShared(use, model, facts.project))
        report.error(
          use.at,
          `services.${key}.volumes`,
          `${use.source ?? ""} would be shared with the original: remove its name, external or driver, or ${OVERRIDE}`,
        );
      return use;
    }
    const found = replacementOf(path, facts, report);
    if (!found) return { ...use, read_only: true };
    const { at, target, read_only: isReadOnly = false } = use;
    const { name, source } = found;
    volumes.set(name, { at, name });
    if (source !== undefined) sources.set(name, source);
    const subpath = holdsSingleFile(name) ? SINGLE_FILE : found.subpath;
    const mount = { at, type: "volume", source: name, target, read_only: isReadOnly } as const;
    return { ...mount, nocopy: true, ...(subpath !== "" && { subpath }) };
  };
  const services = new Map<string, ProjectService>();
  for (const [key, service] of model.services) {
    for (const use of (service.pre_start ?? []).flatMap((step) => step.volumes ?? []))
      own(use, key);
    services.set(key, { ...service, volumes: (service.volumes ?? []).map((use) => own(use, key)) });
  }
  return { model: { ...model, services, volumes }, sources };
}

function isShared({ type, source = "" }: VolumeUse, model: ProjectModel, project: string): boolean {
  const volume = type === "volume" ? model.volumes.get(source) : undefined;
  if (!volume) return type !== "tmpfs" && source !== "";
  return volume.driver_opts?.get("type") !== "tmpfs" && !isOwnVolume(project, source, volume);
}

export function isOwnVolume(project: string, key: string, volume: ComposeVolume): boolean {
  const { driver = "local", driver_opts: options } = volume;
  const name = scopedName(project, key, volume);
  const isPlain = !isExternal(volume) && driver === "local" && !options?.size;
  return isPlain && ["_", "-", "."].some((separator) => name.startsWith(project + separator));
}

/** Returns undefined for a path that the copy only reads. */
function replacementOf(
  path: HostPath,
  facts: StorageFacts,
  report: Report,
): Replacement | undefined {
  const { source, kind, hasFiles, ancestry } = path;
  if (kind === "special" || systemPathKindOf(source) === "socket" || WITH_SOCKETS.test(source)) {
    reportPath(report, path, `gives a project copy access to its host: ${OVERRIDE}`);
    return undefined;
  }
  if (source !== "/tmp" && isOnEveryNode(source, "read")) return undefined;
  const [writer] = facts.paths
    .filter((each) => isWritten(each) && isInside(source, each.source))
    .filter((each) => kind !== "file" || each.source === source)
    .toSorted((left, right) => left.source.length - right.source.length);
  const copied = copiedStorage(path, facts, writer !== undefined);
  if (copied || !writer) return copied;
  const isData = facts.isFilling && ancestry.some(({ name }) => facts.volumes.has(name));
  if (isData || (hasFiles && path.relative !== undefined))
    reportPath(
      report,
      path,
      "has no point or backup to copy: add :ro, or give the original x-skein: { history: 7d }",
    );
  const name = convertedName(facts.ownName(writer.ancestry[0].name), false);
  return { name, subpath: source.slice(writer.source.length + 1) };
}

function copiedStorage(
  { ancestry, kind }: HostPath,
  { volumes, isFilling, ownName }: StorageFacts,
  isData: boolean,
): Replacement | undefined {
  const isFile = kind === "file" || kind === "stateFile";
  for (const { name: original, subpath } of isFile && !isData
    ? [ancestry[0]]
    : ancestry.toReversed()) {
    if (!isFilling) {
      const name = convertedNames(ownName(original)).find((each) => volumes.has(each));
      if (name !== undefined) return { name, subpath };
      continue;
    }
    const candidates = [...convertedNames(original), ...(isData ? [original] : [])];
    const source = candidates.find((each) => hasEarlierState(volumes.get(each)));
    if (source === undefined) continue;
    const name = convertedName(
      ownName(original),
      holdsSingleFile(source) || (isFile && subpath === ""),
    );
    return { name, subpath, source };
  }
  return undefined;
}
