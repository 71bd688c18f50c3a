import { join } from "node:path";
import type { Host } from "../rig/host.ts";
import { run } from "../rig/shell.ts";
import { Daemon } from "./daemon.ts";

/** Starts a daemon on `host` with a copy of the state and the volumes of `original`. */
export async function startCopy(original: Daemon, host: Host): Promise<Daemon> {
  const copy = new Daemon(host);
  await host.stopEngine();
  original.pause();
  try {
    for (const path of ["skein", "data/volumes"]) {
      await run(["rm", "-rf", join(host.directory, path)]);
      await run(["cp", "-a", join(original.host.directory, path), join(host.directory, path)]);
    }
  } finally {
    original.resume();
  }
  await host.startEngine();
  await copy.start();
  return copy;
}
