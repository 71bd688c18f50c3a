import { readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { run } from "../../test/e2e/rig/shell.ts";
import type { Cluster } from "../../test/e2e/skein/cluster.ts";
import { builtIn, type Daemon, type Installation } from "../../test/e2e/skein/daemon.ts";
import { footprintOf } from "../../test/e2e/skein/footprint.ts";

export type Figure = readonly [name: string, value: number, tolerance: number];

/** A skeind that collects garbage on SIGUSR2, so that its heap shows only what it retains. */
export function collectingInstallation(): Installation {
  const { skein, skeind } = builtIn(".");
  const hook = 'data:text/javascript,process.on("SIGUSR2",()=>gc())';
  return { skein, skeind: skeind.toSpliced(1, 0, "--expose-gc", "--import", hook) };
}

export async function readFigures(
  { daemons, rig }: Cluster,
  manager: Daemon,
): Promise<readonly Figure[]> {
  const network = Object.entries(await footprintOf(rig.hosts));
  const lines = (pattern: RegExp): number =>
    network.reduce((sum, [line, count]) => sum + (pattern.test(line) ? count : 0), 0);
  const containers = await Promise.all(
    rig.hosts.map((host) => host.getJson<unknown[]>("/containers/json?all=true")),
  );
  return [
    ...(await Promise.all(daemons.map(daemonFigures))).flat(),
    ["store, compressed, KiB", (await storeBytes(manager)) / 1024, 2],
    ["nftables, lines", lines(/^nft:/), 8],
    ["links, routes and neighbours", lines(/^(?!nft:)/), 8],
    ["containers", containers.flat().length, 3],
  ];
}

/** Throws if the daemon has ended. */
async function daemonFigures(daemon: Daemon): Promise<readonly Figure[]> {
  const { name, pid, stateDirectory } = daemon;
  process.kill(pid, "SIGUSR2");
  const descriptors = await readdir(`/proc/${pid}/fd`);
  // `du` fails if a file vanishes, but prints the total.
  const diskKib = Number.parseInt(
    await run(["sh", "-c", 'du -sk "$0" || true', stateDirectory]),
    10,
  );
  const metrics = await daemon.read<string>("/metrics");
  const mebibytes = (metric: string): number =>
    Number(new RegExp(`^${metric} (.+)`, "m").exec(metrics)?.[1]) / 2 ** 20;
  return [
    [`${name} heap, MiB`, mebibytes("nodejs_heap_size_used_bytes"), 1.5],
    [`${name} resident memory, MiB`, mebibytes("process_resident_memory_bytes"), 20],
    [`${name} file descriptors`, descriptors.length, 8],
    // LevelDB compacts in steps of several MiB.
    [`${name} state directory, MiB`, diskKib / 1024, 16],
  ];
}

/** A backup contains the whole store. */
async function storeBytes(manager: Daemon): Promise<number> {
  const file = join(manager.host.directory, "endurance.backup");
  await writeFile(`${file}.key`, "a passphrase for a test cluster", { mode: 0o600 });
  await rm(file, { force: true });
  await manager.must("backup", "--key-file", `${file}.key`, file);
  return (await stat(file)).size;
}
