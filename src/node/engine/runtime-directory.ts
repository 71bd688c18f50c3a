import { access, constants, readFile, stat } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import type { MemoryFile, PreferredDirectory } from "../../worker/engine/memory-files.ts";
import { queryDocker } from "./docker-socket.ts";

interface Mount {
  readonly point: string;
  readonly isInMemory: boolean;
  readonly allowsExec: boolean;
}

/**
 * Returns this node's directory for secrets and configs under `root`, a child of /run. logind's
 * `RemoveIPC` deletes a user's files in /dev/shm at logout, but does not clean /run.
 * `dockerSocket` is undefined for the process engine.
 */
export function runtimeDirectory(
  root: string,
  nodeId: string,
  dockerSocket: string | undefined,
): PreferredDirectory {
  let mount: Mount | undefined;
  return {
    path: join(root, nodeId),
    accepts: async (files) => {
      // Only success is cached, because a check can fail while the engine restarts.
      mount ??= await usableMount(root, dockerSocket).catch(() => undefined);
      if (mount === undefined) return false;
      const isProgram = ({ type = "file", mode }: MemoryFile): boolean =>
        type === "file" && (mode & 0o111) !== 0;
      return mount.allowsExec || !files.some(isProgram);
    },
  };
}

/** Returns the mount that holds `root`, if it is a writable tmpfs that the engine also sees. */
async function usableMount(
  root: string,
  dockerSocket: string | undefined,
): Promise<Mount | undefined> {
  const run = dirname(root);
  const mounts = parseMounts(await readFile("/proc/self/mounts", "utf8"));
  const mountAt = (path: string): Mount | undefined =>
    mounts.findLast(({ point }) => point === path);
  const mount = mountAt(root) ?? mountAt(run);
  if (mount?.isInMemory !== true) return undefined;
  await access(mount.point, constants.W_OK);
  // A daemon in a container gets `root` as a bind mount from the engine's host.
  if (dockerSocket === undefined || mount.point === root) return mount;
  return (await isEngineRun(run, dockerSocket)) ? mount : undefined;
}

/** False if this daemon or the engine runs in a container with its own /run. */
async function isEngineRun(run: string, dockerSocket: string): Promise<boolean> {
  const [own, engine] = await Promise.all([stat(run), stat(join(run, "docker"))]);
  if (own.dev !== engine.dev) return false;
  const info = await queryDocker(dockerSocket, "/info", new AbortController().signal);
  return info?.["Name"] === hostname();
}

/** A later line hides an earlier one with the same mount point. Source: proc_pid_mounts(5). */
function parseMounts(text: string): readonly Mount[] {
  return text.split("\n").map((line) => {
    const [, point = "", type, options = ""] = line.split(" ");
    const isInMemory = type === "tmpfs" || type === "ramfs";
    return { point, isInMemory, allowsExec: !options.split(",").includes("noexec") };
  });
}
