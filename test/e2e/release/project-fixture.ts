import { createHash } from "node:crypto";
import { lstatSync, readFileSync, readdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { useRestic } from "../rig/backup-programs.ts";
import type { Host } from "../rig/host.ts";
import { run, until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";
import { MANAGER_ADDRESS, prepareHost } from "./fixture-host.ts";

export const PROJECT_FIXTURE = "test/fixtures/state/fourth-release.tar.gz";
export const BACKUPS = "/srv/backups";
export const RESTORE = `restore --adopt --from ${BACKUPS} --key-file /srv/backup.key --advertise-addr ${MANAGER_ADDRESS}`;

/** The description of each file, by its path below the host's directory. */
export type Listing = Readonly<Record<string, string>>;

/** The contents of `facts.json` in the fixture. */
export interface ProjectFacts {
  /** The last answers of the release's API, by path. */
  readonly answers: Readonly<Record<string, unknown>>;
  /** The data at each backup, oldest first. */
  readonly listings: readonly [Listing, Listing];
}

/** Below /run, the images' program does not count as the project's data, so no backup has it. */
export async function prepareProjectHost(host: Host, address?: string): Promise<void> {
  await prepareHost(host, address);
  await host.exec(["mv", "/srv/busybox", "/run/busybox"]);
}

/** Returns the fixture's facts. Without `members`, it unpacks everything. */
export async function unpack(host: Host, ...members: readonly string[]): Promise<ProjectFacts> {
  const facts = members.length === 0 ? [] : ["facts.json"];
  await run(["tar", "-xzf", PROJECT_FIXTURE, "-C", host.directory, ...facts, ...members]);
  return JSON.parse(readFileSync(join(host.directory, "facts.json"), "utf8")) as ProjectFacts;
}

/** Starts a daemon on a host that has only the backups and their key. */
export async function startSpare(host: Host): Promise<readonly [Daemon, ProjectFacts]> {
  await useRestic();
  const facts = await unpack(host, "srv/backups", "srv/backup.key");
  await prepareProjectHost(host);
  const daemon = new Daemon(host);
  await daemon.start();
  return [daemon, facts];
}

/**
 * Waits until `web` has a version. Returns its config, secret and photo, read through the published
 * port, and the version and the row of `db`, read through the encrypted network.
 */
export async function untilServed(host: Host, version: string): Promise<readonly string[]> {
  const web = async (path: string): Promise<string> =>
    (await host.attempt(["curl", "-sf", "-m", "3", `http://${host.address}:8000/${path}`])).stdout;
  const db = async (path: string): Promise<string> => {
    const [id = ""] = await host.containerIds({
      label: ["com.docker.swarm.service.name=shop_web"],
    });
    const wget = ["/busybox", "timeout", "3", "/busybox", "wget", "-qO-", `http://db/${path}`];
    return (await host.attemptDocker("exec", id, ...wget)).stdout;
  };
  await until(
    `version ${version} answers, and reaches db`,
    async () => (await web("version")) === version && (await db("version")) !== "",
    { withinMs: 120_000, everyMs: 100 },
  );
  const files = ["page", "password", "uploads/photo"].map(web);
  return Promise.all([...files, db("version"), db("data/row")]);
}

/** Lists the project's volumes and its written directory. */
export function listData({ directory }: Host): Listing {
  const volumes = ["shop_data", "shop_db.cache.1"].map((name) => `data/volumes/${name}/_data`);
  const paths = [...volumes, "srv/shop/uploads"].flatMap((folder) => [
    folder,
    ...readdirSync(join(directory, folder), { recursive: true, encoding: "utf8" }).map((name) =>
      join(folder, name),
    ),
  ]);
  return Object.fromEntries(paths.sort().map((path) => [path, describe(join(directory, path))]));
}

function describe(path: string): string {
  const stats = lstatSync(path);
  const access = `${stats.mode.toString(8)} ${stats.uid}:${stats.gid}`;
  if (stats.isSymbolicLink()) return `${access} -> ${readlinkSync(path)}`;
  if (!stats.isFile()) return access;
  const hash = createHash("sha256").update(readFileSync(path)).digest("hex");
  return `${access} ${stats.nlink} links, ${hash}`;
}
