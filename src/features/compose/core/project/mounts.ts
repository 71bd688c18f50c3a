import { omitUndefined } from "../../../../base/object/omit-undefined.ts";
import { textBefore } from "../../../../base/text.ts";
import { fieldOf, textOf, withFields } from "../edit.ts";
import { tmpfs, volumeUse, type VolumeUse } from "../fields/read-volume.ts";
import { childContext, flag, list, text, type Read } from "../fields/read.ts";
import { scalarAt } from "../located.ts";
import { Report } from "../report.ts";

const NO_CSI = 'Skein has no CSI plugins. Use "volume", with a volume plugin or NFS';

const mount: Read<VolumeUse> = (node, context) => {
  if (textOf(fieldOf(node, "type")) === "cluster")
    context.report.unsupported(node.at, `${context.path}.type`, NO_CSI);
  const bind = fieldOf(node, "bind");
  if (node.kind !== "map" || bind?.kind !== "map") return volumeUse(node, context);
  const option = <T>(key: string, read: Read<T>): T | undefined => {
    const value = fieldOf(bind, key);
    return value && read(value, childContext(childContext(context, "bind"), key));
  };
  const options = omitUndefined({
    selinux: option("selinux", text),
    create_host_path: option("create_host_path", flag),
  });
  const others = withFields(bind, { selinux: undefined, create_host_path: undefined });
  const use = volumeUse(withFields(node, { bind: others }), context);
  return use && { ...use, ...options };
};

/** The engine mounts every tmpfs with these options. */
const TMPFS_DEFAULTS = new Set(["", "rw", "noexec", "nosuid", "nodev"]);

const tmpfsMount: Read<VolumeUse> = (node, context) => {
  const raw = text(node, context);
  if (raw === undefined) return undefined;
  const target = textBefore(raw, ":");
  const options = raw.slice(target.length + 1).split(",");
  const passed = options.filter((option) => option !== "ro" && !TMPFS_DEFAULTS.has(option));
  const scratch = new Report();
  const [use] =
    tmpfs(scalarAt(node.at, `${target}:${passed.join(",")}`), { ...context, report: scratch }) ??
    [];
  return (
    use && {
      ...use,
      ...(options.includes("ro") && { read_only: true }),
      // The stack's reader knows only `size` and `mode`.
      ...(scratch.warnings.length > 0 && { tmpfs_options: options.join(",") }),
    }
  );
};

export const MOUNT_FIELDS = { volumes: list(mount), tmpfs: list(tmpfsMount) };
