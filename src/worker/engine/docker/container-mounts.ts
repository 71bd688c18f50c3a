import { OperationalError } from "../../../base/errors.ts";
import { omitUndefined } from "../../../base/object/omit-undefined.ts";
import {
  Mount_BindOptions_Propagation,
  Mount_Consistency,
  Mount_Type,
  makeMount_BindOptions,
} from "../../../model/generated/types.ts";
import type {
  ContainerSpec,
  Mount,
  Mount_BindOptions,
  Mount_TmpfsOptions,
  Mount_VolumeOptions,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { tmpfsOptionsOf } from "../../../model/task/tmpfs-options.ts";
import { omitEmpty, omitZero } from "./omit-empty.ts";

const TYPE_NAMES: Readonly<Record<Mount_Type, string>> = {
  [Mount_Type.BIND]: "bind",
  [Mount_Type.VOLUME]: "volume",
  [Mount_Type.TMPFS]: "tmpfs",
  [Mount_Type.NPIPE]: "npipe",
  [Mount_Type.CLUSTER]: "cluster",
};

const CONSISTENCY_NAMES: Readonly<Record<Mount_Consistency, string>> = {
  [Mount_Consistency.DEFAULT]: "",
  [Mount_Consistency.CONSISTENT]: "consistent",
  [Mount_Consistency.CACHED]: "cached",
  [Mount_Consistency.DELEGATED]: "delegated",
};

const PROPAGATION_NAMES: Readonly<Record<Mount_BindOptions_Propagation, string>> = {
  [Mount_BindOptions_Propagation.RPRIVATE]: "rprivate",
  [Mount_BindOptions_Propagation.PRIVATE]: "private",
  [Mount_BindOptions_Propagation.RSHARED]: "rshared",
  [Mount_BindOptions_Propagation.SHARED]: "shared",
  [Mount_BindOptions_Propagation.RSLAVE]: "rslave",
  [Mount_BindOptions_Propagation.SLAVE]: "slave",
};

/** Converts a mount to an entry of the engine's `HostConfig.Mounts`. */
export function mountOf(mount: Mount): Readonly<Record<string, unknown>> {
  if (mount.type === Mount_Type.CLUSTER) {
    throw new OperationalError(
      "invalidArgument",
      `Cannot mount cluster volume "${mount.source}" at "${mount.target}": this engine has no CSI plugins; use a volume of type "volume", with a volume plugin or NFS`,
    );
  }
  if (mount.type === Mount_Type.NPIPE) {
    throw new OperationalError(
      "invalidArgument",
      `Cannot mount named pipe "${mount.source}" at "${mount.target}": they are for Windows; this node runs Linux containers`,
    );
  }
  return omitUndefined({
    Type: TYPE_NAMES[mount.type],
    Source: omitZero(mount.source),
    Target: mount.target,
    ReadOnly: omitZero(mount.readonly),
    Consistency: omitZero(CONSISTENCY_NAMES[mount.consistency]),
    BindOptions: mount.bindOptions && bindOptions(mount.bindOptions),
    VolumeOptions: mount.volumeOptions && volumeOptions(mount.volumeOptions),
    TmpfsOptions: mount.tmpfsOptions && tmpfsOptions(mount.tmpfsOptions),
  });
}

/**
 * Returns an entry of `HostConfig.Binds` if the mount needs one. Only that syntax can relabel files,
 * or create a missing source on an engine before version 23.
 */
export function bindEntryOf(mount: Mount, { labels }: ContainerSpec): string | undefined {
  const { type, source, target, readonly, bindOptions: options = makeMount_BindOptions() } = mount;
  const relabel = LABELS.relabel.read(labels)?.find((each) => each.target === target)?.mode;
  const isExpressible =
    type === Mount_Type.BIND &&
    !`${source}${target}`.includes(":") &&
    !(options.nonrecursive || options.readonlynonrecursive || options.readonlyforcerecursive);
  if (!isExpressible || (relabel === undefined && !options.createmountpoint)) return undefined;
  // The engine refuses an explicit `rprivate` for a path that contains its own directory.
  const isDefault = options.propagation === Mount_BindOptions_Propagation.RPRIVATE;
  const modes = [
    readonly ? "ro" : "rw",
    relabel,
    !isDefault && PROPAGATION_NAMES[options.propagation],
  ];
  return `${source}:${target}:${modes.filter(Boolean).join(",")}`;
}

function bindOptions(options: Mount_BindOptions): Readonly<Record<string, unknown>> {
  return omitUndefined({
    Propagation: PROPAGATION_NAMES[options.propagation],
    NonRecursive: omitZero(options.nonrecursive),
    CreateMountpoint: omitZero(options.createmountpoint),
    ReadOnlyNonRecursive: omitZero(options.readonlynonrecursive),
    ReadOnlyForceRecursive: omitZero(options.readonlyforcerecursive),
  });
}

function volumeOptions(options: Mount_VolumeOptions): Readonly<Record<string, unknown>> {
  const driver = options.driverConfig;
  return omitUndefined({
    NoCopy: omitZero(options.nocopy),
    Labels: omitZero(options.labels),
    DriverConfig: driver && { Name: driver.name, Options: driver.options },
    Subpath: omitZero(options.subpath),
  });
}

function tmpfsOptions(options: Mount_TmpfsOptions): Readonly<Record<string, unknown>> {
  return omitUndefined({
    SizeBytes: omitZero(options.sizeBytes),
    Mode: omitZero(options.mode),
    Options: omitEmpty(tmpfsOptionsOf(options.options)),
  });
}
