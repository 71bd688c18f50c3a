// A missing sync loses data only if nothing else writes that data. The layout and the options below
// remove the other writers.

import { join } from "node:path";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { HOME } from "../rig/slots.ts";

/**
 * Mount points below a host's directory. An fsync commits the journal of its whole file system, and
 * the unmount of a container's root syncs the engine's, so each use has its own disk.
 */
const MOUNT_POINTS = { state: "skein", engine: "data", volumes: "data/volumes" } as const;

export interface Disk {
  readonly label: string;
  readonly use: keyof typeof MOUNT_POINTS;
  readonly host: string;
  /** Mount point in the guest, whose only rig has the number 0. */
  readonly path: string;
}

export const DISKS: readonly Disk[] = ["h1", "h2"].flatMap((host) =>
  (["state", "engine", "volumes"] as const).map((use) => ({
    label: `${host}-${use}`,
    use,
    host,
    path: join(HOME, "rigs/0", host, MOUNT_POINTS[use]),
  })),
);

/** No periodic commit, and neither a commit nor a rename writes a file's data. */
const MOUNT_OPTIONS = "commit=3600,data=writeback,noauto_da_alloc";

/** Turns background writeback off, mounts the disks, and execs its arguments. */
const MOUNT_SCRIPT = `modprobe -a virtio_blk ext4 crc32c_generic loop
echo 0 > /proc/sys/vm/dirty_writeback_centisecs
echo 360000 > /proc/sys/vm/dirty_expire_centisecs
echo 90 > /proc/sys/vm/dirty_ratio
echo 80 > /proc/sys/vm/dirty_background_ratio
${DISKS.map(({ label, path }) => `mount -o ${MOUNT_OPTIONS},X-mount.mkdir -L ${label} ${path}`).join("\n")}
exec "$@"`;

/** Returns the guest's command line for a program of this folder. */
export function withDisks(
  program: "first-boot" | "second-boot" | "standby-boot" | "gate-boot",
): readonly string[] {
  const path = `build/test/e2e/kernel/${program}.js`;
  return ["sh", "-ec", MOUNT_SCRIPT, "mount", process.execPath, path];
}

/** Creates a sparse image for each disk, and returns their paths. */
export async function createImages(directory: string): Promise<readonly string[]> {
  if (!(await onPath("mkfs.ext4"))) await installPackages(["e2fsprogs"]);
  const images: string[] = [];
  for (const { label } of DISKS) {
    const image = join(directory, `${label}.img`);
    // Lazy initialisation would write in the background.
    await run(["mkfs.ext4", "-q", "-L", label, "-E", "lazy_itable_init=0", image, "2G"]);
    // An engine would list it as a volume.
    await run(["debugfs", "-w", "-R", "rmdir lost+found", image]);
    images.push(image);
  }
  return images;
}
