import { readFileSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Rig } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";
import { prepareProjectHost, type ProjectFacts } from "./project-fixture.ts";

export const STANDBY_FIXTURE = "test/fixtures/state/fifth-release.tar.gz";
export const WORKER_ADDRESS = "192.0.2.2";

/** The contents of `h1/facts.json` in the fixture. */
export interface StandbyFacts extends Pick<ProjectFacts, "answers"> {
  /** Output of `LIST_FILES` on the home. */
  readonly files: string;
}

/** Lists the files of both volumes in the container of `db`. */
export const LIST_FILES = `find /data /more | sort | xargs stat -c '%N %f %u:%g %h'
  find /data /more -type f | sort | xargs sha256sum`;

export interface Pair {
  readonly manager: Daemon;
  readonly worker: Daemon;
}

export async function preparePair(rig: Rig): Promise<Pair> {
  await Promise.all([
    prepareProjectHost(rig.host(1)),
    prepareProjectHost(rig.host(2), WORKER_ADDRESS),
  ]);
  return { manager: new Daemon(rig.host(1)), worker: new Daemon(rig.host(2)) };
}

/** Does not start the daemons. */
export async function unpackPair(rig: Rig, fixture: string): Promise<Pair> {
  const { directory } = rig.host(1);
  await Promise.all(rig.hosts.map((host) => host.stopEngine()));
  await run(["tar", "-xzf", fixture, "-C", dirname(directory)]);
  const pair = await preparePair(rig);
  await Promise.all(rig.hosts.map((host) => host.startEngine()));
  return pair;
}

export function readFacts({ host }: Daemon): unknown {
  return JSON.parse(readFileSync(join(host.directory, "facts.json"), "utf8"));
}

export function poolFiles({ hosts }: Rig): readonly string[] {
  return hosts
    .flatMap(({ directory }) => readdirSync(join(directory, "data/volumes")))
    .filter((name) => name.endsWith(".img"));
}

export function loggedErrors({ logFile }: Daemon): readonly string[] {
  return readFileSync(logFile, "utf8").match(/.*"level":(50|"error").*/g) ?? [];
}

/** Runs a script in the container of `db`, once that runs on the daemon's host. */
export async function inDatabase({ host }: Daemon, script: string): Promise<string> {
  const ids = () => host.containerIds({ label: ["com.docker.swarm.service.name=shop_db"] });
  await until(`db runs on ${host.name}`, async () => (await ids()).length > 0, PATIENCE);
  return host.docker("exec", ...(await ids()), "/busybox", "sh", "-ec", script);
}

/** Waits for two further rounds, because the first may have begun before the last write. */
export async function untilCopied(manager: Daemon, hostname: string): Promise<void> {
  const times = new Set<string>();
  await until(
    `${hostname} has a copy`,
    async () => {
      const { Standby } = await manager.read<{ Standby?: { Hostname: string; CopiedAt?: string } }>(
        "/skein/volumes/shop_data",
      );
      if (Standby?.Hostname === hostname && Standby.CopiedAt) times.add(Standby.CopiedAt);
      return times.size > 2;
    },
    PATIENCE,
  );
}
