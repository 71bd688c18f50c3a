import { dirname, resolve } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";

const PROGRAMS = resolve("build/test/e2e/skein");

/** This machine's Node.js (at /node/node), its libraries, and the directory `programs` (at /programs). */
function mountsOf(programs: string): readonly (readonly [string, string])[] {
  return [
    ["/usr", "/usr"],
    ["/usr/lib", "/lib"],
    ["/usr/lib64", "/lib64"],
    [dirname(process.execPath), "/node"],
    [programs, "/programs"],
  ];
}

/** Returns the `--mount` options for the programs of a directory. */
export function programMounts(programs: string): string[] {
  return mountsOf(programs).flatMap(([source, target]) => [
    "--mount",
    `type=bind,source=${source},target=${target},readonly`,
  ]);
}

/** Returns the `volumes` of a Compose service that runs one of the programs of this folder. */
export function programVolumes(): string[] {
  return mountsOf(PROGRAMS).map(([source, target]) => `${source}:${target}:ro`);
}

/** Provides the files that `programService` mounts. */
export async function providePrograms(hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    for (const path of [process.execPath, PROGRAMS]) await host.copyToEngine(path);
  }
}

/** Options, image and arguments of a service that runs one of the programs of this folder. */
export function programService(
  name: "named-server" | "peer-echo" | "web-app",
  options: readonly string[],
): string[] {
  const command = ["/node/node", `/programs/${name}.js`];
  return [...programMounts(PROGRAMS), ...options, IMAGE, ...command];
}
