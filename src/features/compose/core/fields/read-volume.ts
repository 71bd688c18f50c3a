import { parseBytes } from "../../../../cli/notation/numbers.ts";
import type { Position } from "../located.ts";
import {
  choice,
  flag,
  fileMode,
  mapOf,
  notation,
  oneOrMany,
  record,
  shortOrLong,
  text,
  type FieldContext,
  type RecordOf,
} from "./read.ts";

const HOST_PATH_HINT = "the path must already exist on every node that runs a task";

const longVolume = record(
  {
    type: choice("volume", "bind", "tmpfs", "npipe", "cluster"),
    source: text,
    target: text,
    read_only: flag,
    consistency: text,
    bind: record(
      { propagation: choice("private", "rprivate", "shared", "rshared", "slave", "rslave") },
      {
        ignored: {
          create_host_path: HOST_PATH_HINT,
          recursive: "set it with skein service update --mount-add",
          selinux: "a swarm does not relabel files",
        },
      },
    ),
    volume: record({ nocopy: flag, subpath: text, labels: mapOf(text) }),
    tmpfs: record({ size: notation(parseBytes), mode: fileMode }),
    cluster: record({}),
  },
  { refused: { image: "put the files into the service's own image" } },
);

/** A mount in a service's containers. */
export type VolumeUse = RecordOf<{
  source: typeof text;
  consistency: typeof text;
  read_only: typeof flag;
}> & {
  readonly type: "volume" | "bind" | "tmpfs" | "npipe" | "cluster";
  readonly target: string;
  readonly propagation?: string;
  /** Only the mounts of a project have these three. */
  readonly tmpfs_options?: string;
  readonly selinux?: string;
  readonly create_host_path?: boolean;
  readonly nocopy?: boolean;
  readonly subpath?: string;
  readonly labels?: ReadonlyMap<string, string>;
  readonly size?: number;
  readonly mode?: number;
};

/** Reads a mount in short (`SOURCE:TARGET:ro`) or long syntax. */
export const volumeUse = shortOrLong<VolumeUse>(shortVolume, (node, context) => {
  const volume = longVolume(node, context);
  if (!volume) return undefined;
  const { at, target, type, bind, volume: options, tmpfs, cluster: _cluster, ...rest } = volume;
  if (target === undefined || type === undefined) {
    const missing = target === undefined ? "target" : "type";
    context.report.error(
      at,
      `${context.path}.${missing}`,
      "is missing: a volume needs type and target",
    );
    return undefined;
  }
  return {
    ...rest,
    at,
    type,
    target,
    ...withoutPositions(bind),
    ...withoutPositions(options),
    ...withoutPositions(tmpfs),
  };
});

function withoutPositions<T extends { readonly at: Position; readonly keysAt?: unknown }>(
  options: T | undefined,
): Omit<T, "at" | "keysAt"> | undefined {
  if (options === undefined) return undefined;
  const { at: _at, keysAt: _keysAt, ...rest } = options;
  return rest;
}

const PROPAGATIONS = new Set(["private", "rprivate", "shared", "rshared", "slave", "rslave"]);
const CONSISTENCIES = new Set(["cached", "delegated", "consistent"]);
const REMEDY = 'use "SOURCE:TARGET[:ro]", such as "data:/var/lib/data" or "./site:/site:ro"';

/** Source: Compose Specification, volumes, short syntax. */
function shortVolume(raw: string, at: Position, context: FieldContext): VolumeUse | undefined {
  const parts = splitPaths(raw);
  const [first = "", second, options, ...rest] = parts;
  if (rest.length > 0 || parts.some((part) => part === "")) {
    context.report.error(
      at,
      context.path,
      `${JSON.stringify(raw)} is not a valid volume: ${REMEDY}`,
    );
    return undefined;
  }
  if (second === undefined) return { at, type: "volume", target: first };
  const type = /^(?:[./~\\]|[A-Za-z]:)/.test(first) ? "bind" : "volume";
  let use: VolumeUse = { at, type, source: first, target: second };
  for (const option of options?.split(",") ?? []) {
    if (option === "ro") use = { ...use, read_only: true };
    else if (option === "nocopy") use = { ...use, nocopy: true };
    else if (PROPAGATIONS.has(option)) use = { ...use, propagation: option };
    else if (CONSISTENCIES.has(option)) use = { ...use, consistency: option };
    else if (["z", "Z"].includes(option)) {
      context.report.warn(
        at,
        context.path,
        `option ${option} is ignored: a swarm does not relabel files`,
      );
    } else if (/^\s*(?:ro|read[-_]?only)\s*$/i.test(option)) {
      // Ignoring this option would make the mount writable.
      context.report.error(
        at,
        context.path,
        `option ${JSON.stringify(option)} is unknown: write ro`,
      );
    } else if (option !== "rw") {
      context.report.warn(
        at,
        context.path,
        `option ${JSON.stringify(option)} is unknown and ignored: ${REMEDY}`,
      );
    }
  }
  return use;
}

/** Splits at colons, except after a Windows drive letter. */
export function splitPaths(raw: string): readonly string[] {
  const parts: string[] = [];
  for (const part of raw.split(":")) {
    const last = parts.at(-1);
    if (last !== undefined && /^[A-Za-z]$/.test(last) && /^[\\/]/.test(part)) {
      parts[parts.length - 1] = `${last}:${part}`;
    } else parts.push(part);
  }
  return parts;
}

/** Reads `tmpfs:` entries such as `/run` or `/run:size=64m,mode=1777`. */
export const tmpfs = oneOrMany<VolumeUse>((node, context) => {
  const raw = text(node, context);
  if (raw === undefined) return undefined;
  const [target = "", options = ""] = raw.split(":");
  let use: VolumeUse = { at: node.at, type: "tmpfs", target };
  for (const option of options === "" ? [] : options.split(",")) {
    const [key = "", value = ""] = option.split("=");
    const size = key === "size" ? parseBytes(value) : undefined;
    if (size?.ok === true) use = { ...use, size: size.value };
    else if (key === "mode" && /^[0-7]+$/.test(value)) use = { ...use, mode: parseInt(value, 8) };
    else {
      const message = `option ${JSON.stringify(option)} is ignored: only size and mode are supported`;
      context.report.warn(node.at, context.path, message);
    }
  }
  return use;
});

/** Returns a service's mounts without exact repetitions, which Docker accepts. */
export function mountsOf(service: {
  readonly volumes?: readonly VolumeUse[];
  readonly tmpfs?: readonly VolumeUse[];
}): readonly VolumeUse[] {
  const byOptions = new Map<string, VolumeUse>();
  for (const use of [...(service.volumes ?? []), ...(service.tmpfs ?? [])]) {
    const options = { read_only: false, ...withoutPositions(use), labels: [...(use.labels ?? [])] };
    const key = JSON.stringify(options, Object.keys(options).sort());
    if (!byOptions.has(key)) byOptions.set(key, use);
  }
  return [...byOptions.values()];
}
