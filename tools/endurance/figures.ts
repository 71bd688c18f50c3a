import { readFile, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { run } from "../../test/e2e/rig/shell.ts";
import type { Cluster } from "../../test/e2e/skein/cluster.ts";
import { builtIn, type Daemon, type Installation } from "../../test/e2e/skein/daemon.ts";
import { footprintOf } from "../../test/e2e/skein/footprint.ts";

export type Figure = readonly [name: string, value: number, tolerance: number];

/** Collects garbage, and writes the heap's size without compiled code: V8 keeps optimizing for hours. */
const HEAP_HOOK = `import { writeFileSync } from "node:fs";
import { getHeapSpaceStatistics } from "node:v8";
process.on("SIGUSR2", () => {
  gc();
  const spaces = getHeapSpaceStatistics().filter((each) => !/code|trusted/.test(each.space_name));
  const directory = process.argv[process.argv.indexOf("--state-dir") + 1];
  writeFileSync(directory + ".heap", String(spaces.reduce((sum, each) => sum + each.space_used_size, 0)));
});`;

/** A skeind that reports on SIGUSR2 what its heap retains. */
export function collectingInstallation(): Installation {
  const { skein, skeind } = builtIn(".");
  const hook = `data:text/javascript,${encodeURIComponent(HEAP_HOOK)}`;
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
    // These two alternate between two levels. A leak of one line per round adds 70 per third.
    ["nftables, lines", lines(/^nft:/), 16],
    ["links, routes and neighbours", lines(/^(?!nft:)/), 40],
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
    [
      `${name} heap without code, MiB`,
      Number(await readFile(`${stateDirectory}.heap`, "utf8")) / 2 ** 20,
      1.5,
    ],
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
