import { readFile, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Host } from "../rig/host.ts";
import { publish } from "../rig/publish.ts";
import { run } from "../rig/shell.ts";

export const MIB = 1 << 20;

/** Restarts a `local` engine on an empty disk of its own. Returns the disk's path on this machine. */
export async function useSmallDisk(host: Host, mebibytes: number): Promise<string> {
  await host.stopEngine();
  const path = join(host.directory, "data");
  await host.exec(["mount", "-t", "tmpfs", "-o", `size=${mebibytes}m`, "disk", path]);
  await host.startEngine();
  return host.enginePath(path);
}

export async function freeMebibytes(disk: string): Promise<number> {
  const { bavail, bsize } = await statfs(disk);
  return Math.floor((bavail * bsize) / MIB);
}

/** Publishes busybox with a layer that no other image has. Returns a function that deletes it there. */
export async function publishDistinct(
  host: Host,
  image: string,
  mebibytes: number,
): Promise<() => Promise<unknown>> {
  await writeFile(join(host.directory, "payload"), Buffer.alloc(mebibytes * MIB, `${image}\n`));
  await run(["tar", "-cf", "layer.tar", "payload"], { cwd: host.directory });
  return publish(image, image, [], [await readFile(join(host.directory, "layer.tar"))]);
}
