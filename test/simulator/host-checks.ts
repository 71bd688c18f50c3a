import type { DiskCheck, HostChecks } from "../../src/node/checks/check.ts";
import { READ_ONLY } from "./host-state.ts";
import type { SimMachine } from "./machine.ts";
import type { SimProcess } from "./process.ts";
import type { Stall } from "./stall.ts";

/** Returns the seam through which the daemon `process` tests its machine. */
export function hostChecks(machine: SimMachine, process: SimProcess): HostChecks {
  const { engine } = machine;
  const { state } = engine;
  const past = (stall: Stall): Promise<void> =>
    new Promise((resolve) => {
      if (!stall.defers(() => process.post(resolve))) resolve();
    });
  const disk = (subject: string, stall: Stall, errno: () => string | undefined): DiskCheck => ({
    subject,
    isPool: false,
    async write() {
      await past(stall);
      const code = errno();
      if (code !== undefined) throw Object.assign(new Error(code), { code });
    },
  });
  const files = machine.disk("files");
  const data = disk("/var/lib/docker", state.disk, () => (state.isReadOnly ? "EROFS" : undefined));
  // Btrfs turns a pool read-only at its first failed write.
  const pools = (): readonly DiskCheck[] =>
    engine.pools.firstVolumes.map((subject) => ({ ...data, subject, isPool: true }));
  const disks = [
    disk("/var/lib/skein", files.stall, () => errnoFor(files.writeFailure?.message ?? "")),
    data,
  ];
  const ping = (): Promise<void> => engine.perform(process, 0, () => undefined);
  return {
    disks: () => [...disks, ...pools()],
    engine: ping,
    runtime: () => ping().then(() => past(state.runtime)),
    forwards: () => state.forwards,
  };
}

/** The check ignores a lack of space. */
function errnoFor(failure: string): string | undefined {
  if (failure.endsWith(READ_ONLY)) return "EROFS";
  return failure.endsWith("I/O error") ? "EIO" : undefined;
}
