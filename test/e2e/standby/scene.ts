import { readFileSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { volumeSummary } from "../../../src/features/volumes/json/volume-json.ts";
import type { VolumeSummary } from "../../../src/model/generated/types.ts";
import { POOL_FILE_PREFIX } from "../../../src/model/task/pools.ts";
import { until } from "../rig/shell.ts";
import type { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

export const PATIENCE = { withinMs: 240_000, everyMs: 500 };
const DIAGNOSES = ["volume ls", "service ps --no-trunc shop_db", "service logs --tail 5 shop_db"];

/** A cluster whose hosts lose their power or network, seen through a daemon that has both. */
export class StandbyScene {
  readonly cluster: Cluster;
  readonly #away = new Set<Daemon>();
  readonly #managerCount: number;

  constructor(cluster: Cluster, managerCount = cluster.daemons.length) {
    this.cluster = cluster;
    this.#managerCount = managerCount;
  }

  get living(): readonly Daemon[] {
    return this.cluster.daemons.filter((each) => !this.#away.has(each));
  }

  get manager(): Daemon {
    return this.cluster.daemons.slice(0, this.#managerCount).find((each) => !this.#away.has(each))!;
  }

  skein(line: string): Promise<string> {
    return this.manager.must(...line.split(" "));
  }

  /** Adds the daemons' logs to a failure. */
  async explain(t: ExecutionContext, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      for (const line of DIAGNOSES) {
        const { stdout, stderr } = await this.manager.skein(...line.split(" "));
        t.log(stdout, stderr);
      }
      t.log(...this.cluster.daemons.map((each) => `--- ${each.name}\n${logOf(each)}`));
      throw error;
    }
  }

  async volume(name: string): Promise<VolumeSummary> {
    return volumeSummary.read(await this.manager.read(`/skein/volumes/${name}`), "");
  }

  async untilVolume(
    name: string,
    what: string,
    isTrue: (volume: VolumeSummary) => boolean,
  ): Promise<VolumeSummary> {
    let volume: VolumeSummary | undefined;
    await until(
      `${name} ${what}`,
      async () => isTrue((volume = await this.volume(name))),
      PATIENCE,
    );
    return volume!;
  }

  /** Waits until a living standby has every write from before this call. Returns its daemon. */
  async untilCopied(name: string): Promise<Daemon> {
    const sinceMs = Date.now();
    const { standby } = await this.untilVolume(
      name,
      "is copied",
      ({ standby: now }) =>
        !!now && now.copiedMs >= sinceMs && this.living.some((each) => each.name === now.hostname),
    );
    return this.daemonOf(standby!.hostname);
  }

  async home(name: string): Promise<Daemon> {
    return this.daemonOf((await this.volume(name)).copies[0]!.hostname);
  }

  daemonOf(hostname: string): Daemon {
    return this.cluster.daemons.find(({ name }) => name === hostname)!;
  }

  /** Returns the paths of the host's pool files. */
  async poolsOn({ host }: Daemon): Promise<readonly string[]> {
    const root = join(host.directory, "data/volumes");
    return (await readdir(root)).flatMap((name) =>
      name.startsWith(POOL_FILE_PREFIX) ? join(root, name) : [],
    );
  }

  async untilPools(count: number): Promise<void> {
    const hasCount = async (): Promise<boolean> =>
      (await Promise.all(this.living.map((each) => this.poolsOn(each)))).flat().length === count;
    await until(`the hosts have ${count} pools`, hasCount, PATIENCE);
  }

  async cut(daemon: Daemon): Promise<void> {
    this.#away.add(daemon);
    await this.cluster.rig.network.cut(daemon.name);
  }

  async heal(daemon: Daemon): Promise<void> {
    await this.cluster.rig.network.heal(daemon.name);
    await this.cluster.untilReady(this.living.length + 1, this.manager);
    this.#away.delete(daemon);
  }

  async switchOff(daemon: Daemon): Promise<void> {
    // Without the cut, the kernel would close the connections of the killed processes.
    await this.cut(daemon);
    await daemon.host.crash();
    await daemon.kill();
  }

  async switchOn(daemon: Daemon): Promise<void> {
    await daemon.host.startEngine();
    await daemon.start();
    await this.heal(daemon);
  }
}

function logOf({ logFile }: Daemon): string {
  const lines = readFileSync(logFile, "utf8").split("\n");
  return lines
    .filter((line) => !line.includes('"audit"'))
    .slice(-25)
    .join("\n");
}
