export interface MountEntry {
  /** `MAJOR:MINOR`. */
  readonly device: string;
  /** The mounted path within its file system. */
  readonly root: string;
  readonly point: string;
  readonly type: string;
  readonly source: string;
  /** True if only this mount is read-only, as in a container, and its file system is not. */
  readonly isReadOnlyView: boolean;
}

/** Source: proc_pid_mountinfo(5). */
export function parseMountInfo(text: string): readonly MountEntry[] {
  return text.split("\n").flatMap((line) => {
    const [own = "", shared = ""] = line.split(" - ");
    const [, , device = "", root = "", point = "", options = ""] = fieldsOf(own);
    const [type = "", source = "", sharedOptions = ""] = fieldsOf(shared);
    const isReadOnlyView = options.startsWith("ro") && sharedOptions.startsWith("rw");
    return point === "" ? [] : { device, root, point, type, source, isReadOnlyView };
  });
}

/** `path` must contain no symbolic link. Of several mounts at one point, the last hides the others. */
export function mountHolding(mounts: readonly MountEntry[], path: string): MountEntry | undefined {
  return mounts
    .filter(({ point }) => point === "/" || `${path}/`.startsWith(`${point}/`))
    .sort((left, right) => left.point.length - right.point.length)
    .at(-1);
}

function fieldsOf(text: string): readonly string[] {
  return text
    .split(" ")
    .map((field) =>
      field.replace(/\\([0-7]{3})/g, (_, octal: string) =>
        String.fromCharCode(Number.parseInt(octal, 8)),
      ),
    );
}
