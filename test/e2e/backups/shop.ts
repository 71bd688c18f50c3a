import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { importImages } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { Pebble } from "../proxy/pebble.ts";
import { useRestic } from "../rig/backup-programs.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import {
  createPgbenchTables,
  databaseLedger,
  siteLedger,
  type Database,
  type Ledger,
} from "./ledgers.ts";
import type { Storage } from "./storage.ts";

export interface Shop {
  readonly folder: ProjectFolder;
  readonly pebble: Pebble;
  /** The arguments of `skein` that restore everything on h3. */
  readonly restore: readonly string[];
  /** Before the loss, the site is on h1 and the databases are on h2. */
  readonly ledgers: (site: Host, databases: Host) => readonly Ledger[];
}

/** The manager h1, the worker h2, the spare h3, and h4 for the storage and the ACME server. */
export async function shopCluster(): Promise<Cluster> {
  await useRestic();
  return Cluster.up({ hosts: [{}, {}, {}, { engine: "none" }] }, { managers: 1, nodes: 2 });
}

/** Deploys the project with HTTPS, and enables backups. */
export async function deployShop(
  cluster: Cluster,
  storage: Storage,
  databases: readonly Database[],
): Promise<Shop> {
  const { rig } = cluster;
  const [manager, h1, h2, h3] = [cluster.daemon(1), rig.host(1), rig.host(2), rig.host(3)];
  const [pebble, folder] = await Promise.all([
    Pebble.start(rig.host(4), h1.address),
    ProjectFolder.create(manager, "shop", "test/fixtures/backup-shop"),
    // Only on h1: the other hosts get all images from the store.
    importImages([h1], databases),
    importImages([h1], ["python"]),
    importCaddy([h1], "current"),
  ]);
  const caddy = await manager.must("image", "push", CADDY_IMAGES.current);
  await mkdir(join(folder.path, "uploads"));
  await folder.run(
    `skein proxy enable --email ops@example.org --image ${caddy} --acme-directory ${pebble.directoryUrl} --acme-ca ${pebble.serverCa}`,
  );
  await folder.write(".env", `COMPOSE_PROFILES=${databases.join()}\n`);
  await folder.run("skein up");
  await eventually("Postgres has its tables", () => createPgbenchTables(h2));
  const keyFile = join(h3.directory, "key");
  await writeFile(
    keyFile,
    await manager.must("backups", "enable", ...storage.args, "--keep=last=100"),
  );
  const ca = await pebble.root();
  return {
    folder,
    pebble,
    restore: [
      "restore",
      "--from",
      ...storage.args,
      "--key-file",
      keyFile,
      "--advertise-addr",
      h3.address,
    ],
    ledgers: ({ address }, host) => [
      siteLedger({ address, host: "shop.example.org", ca }),
      ...databases.map((name) => databaseLedger(host, name)),
    ],
  };
}

/** Starts the clients, and waits for their first rows. Returns a function that stops them. */
export async function startLoad(ledgers: readonly Ledger[]): Promise<() => Promise<unknown>> {
  await rowCounts(ledgers);
  const stops = await Promise.all(ledgers.map((each) => each.load()));
  await until("all have rows", async () => (await rowCounts(ledgers)).every((count) => count > 0));
  return () => Promise.all(stops.map((stop) => stop()));
}

/** Waits until each answers. Throws if a balance is wrong. */
export function rowCounts(ledgers: readonly Ledger[]): Promise<readonly number[]> {
  return Promise.all(
    ledgers.map(async (ledger) => {
      const [rows, error] = (await eventually(`${ledger.name} answers`, () => ledger.read())).split(
        " ",
      );
      if (error !== "0") throw new Error(`the balances of ${ledger.name} are off by ${error}`);
      return Number(rows);
    }),
  );
}

/** Runs a backup. Returns a function that asserts that ledgers have the rows of a moment within it. */
export async function backUp(
  t: ExecutionContext,
  manager: Daemon,
  ledgers: readonly Ledger[],
): Promise<(restored: readonly Ledger[]) => Promise<void>> {
  const before = await rowCounts(ledgers);
  await manager.must("backups", "run");
  const after = await rowCounts(ledgers);
  return async (restored) => {
    for (const [at, count] of (await rowCounts(restored)).entries())
      t.true(
        before[at]! <= count && count <= after[at]!,
        `${ledgers[at]!.name}: ${before[at]} ≤ ${count} ≤ ${after[at]}`,
      );
  };
}

/** Destroys h1 and h2 with the project's folder, and starts a daemon on h3. */
export async function loseAllHosts({ rig }: Cluster, { folder }: Shop): Promise<Daemon> {
  await Promise.all([rig.host(1).crash(), rig.host(2).crash()]);
  await rm(folder.path, { recursive: true });
  const spare = new Daemon(rig.host(3));
  await spare.start();
  return spare;
}

async function eventually<T>(what: string, attempt: () => Promise<T>): Promise<T> {
  let last: Promise<T> | undefined;
  const succeeds = (): Promise<boolean> =>
    (last = attempt()).then(
      () => true,
      () => false,
    );
  // After a timeout, the last attempt has the better error.
  await until(what, succeeds, { withinMs: 120_000, everyMs: 250 }).catch(() => undefined);
  return last!;
}
