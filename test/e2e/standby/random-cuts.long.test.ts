// Load: busy
import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { importImages } from "../projects/debian-images.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE, StandbyScene } from "./scene.ts";
import { WRITERS, confirmedRows, serviceOf } from "./writers.ts";
import { commitSeed } from "../../random-runs/first-seed.ts";

const rigTest = await rigTests();
const NAMES = Object.keys(WRITERS);
const FAULTS = Number(process.env["FAULTS"] ?? 20);
const SEED = commitSeed();
/** Around the end of a lease, when the leader decides. */
const MAX_BRIEF_MS = 45_000;

rigTest(
  `standby: ${FAULTS} power and network cuts leave one writer, and lose only what was reported`,
  async (t) => {
    t.timeout(3_600_000);
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
    const scene = new StandbyScene(cluster);
    const ledgers = new Ledgers(t, scene, join(dirname(cluster.rig.host(1).directory), "logs"));
    t.log(`SEED=${SEED}`);
    const prng = new Prng(SEED);
    await scene.explain(t, async () => {
      await ledgers.deploy();
      for (let count = 1; count <= FAULTS; count++) {
        await Promise.all(NAMES.map((name) => scene.untilCopied(name)));
        await setTimeout(prng.below(5_000));
        const name = prng.pick(NAMES);
        const role = prng.pick(["home", "home", "standby", "leader"] as const);
        const victim = await {
          home: () => scene.home(name),
          standby: () => scene.untilCopied(name),
          leader: () => cluster.leader(),
        }[role]();
        const [isPower, briefMs] = [
          prng.below(2) === 0,
          prng.pick([undefined, prng.below(MAX_BRIEF_MS)]),
        ];
        await (isPower ? scene.switchOff(victim) : scene.cut(victim));
        await (briefMs === undefined ? untilLeft(scene, victim) : setTimeout(briefMs));
        await (isPower ? scene.switchOn(victim) : scene.heal(victim));
        const losses = await ledgers.check();
        const length = briefMs === undefined ? "until the failover" : `for ${briefMs} ms`;
        console.log(
          `${count}: ${isPower ? "power" : "network"} of ${victim.name} (${role}) ${length}: ${losses.join(", ") || "no failover"}`,
        );
      }
    });
  },
);

async function untilLeft(scene: StandbyScene, victim: Daemon): Promise<void> {
  for (const name of NAMES)
    await scene.untilVolume(
      name,
      `has left ${victim.name}`,
      ({ copies }) => copies[0]?.hostname !== victim.name,
    );
}

class Ledgers {
  readonly #t: ExecutionContext;
  readonly #scene: StandbyScene;
  readonly #logs: string;
  /** The rows that earlier failovers have lost. */
  readonly #lost = new Set<string>();
  #checkedMs = 0;

  constructor(t: ExecutionContext, scene: StandbyScene, logs: string) {
    this.#t = t;
    this.#scene = scene;
    this.#logs = logs;
  }

  async deploy(): Promise<void> {
    const { cluster, manager } = this.#scene;
    await mkdir(this.#logs);
    await importImages(
      cluster.rig.hosts,
      Object.values(WRITERS).map(({ image }) => image),
    );
    for (const name of NAMES)
      await manager.must("service", "create", ...serviceOf(name, this.#logs));
    await this.check();
  }

  /** Waits until each database takes rows, and compares them with its log. Describes the failovers since the last call. */
  async check(): Promise<readonly string[]> {
    const losses = await Promise.all(NAMES.map((name) => this.#checkOne(name)));
    this.#checkedMs = Date.now();
    return losses.flat();
  }

  async #checkOne(name: string): Promise<readonly string[]> {
    const t = this.#t;
    const { length } = await confirmedRows(this.#logs, name);
    await until(
      `${name} takes rows`,
      async () => (await confirmedRows(this.#logs, name)).length > length + 1,
      PATIENCE,
    );
    const confirmed = await confirmedRows(this.#logs, name);
    const stored = new Set((await this.#query(name, "select id from ledger")).split("\n"));
    t.regex(await this.#query(name, WRITERS[name]!.check), /\bok$/i, `${name} is intact`);
    const turns = confirmed
      .map(({ container }) => container)
      .filter((each, at, all) => each !== all[at - 1]);
    t.deepEqual(turns, [...new Set(turns)], `the writers of ${name} never overlap`);

    const { failover } = await this.#scene.volume(name);
    const sinceMs = failover && failover.atMs > this.#checkedMs ? failover.lostSinceMs : Infinity;
    const lost = confirmed.filter(({ id }) => !stored.has(id) && !this.#lost.has(id));
    t.deepEqual(
      lost.filter(({ beforeMs }) => beforeMs < sinceMs),
      [],
      `${name} has every row from before ${sinceMs}`,
    );
    for (const { id } of lost) this.#lost.add(id);
    if (sinceMs === Infinity) return [];
    await this.#scene.skein(`volume rm --yes --superseded ${name}`);
    return [`${name} lost ${lost.length} rows`];
  }

  async #query(name: string, sql: string): Promise<string> {
    let text = "";
    const isAnswered = async (): Promise<boolean> => {
      const { host } = await this.#scene.home(name);
      const [id = "none"] = await host.containerIds({
        label: [`com.docker.swarm.service.name=${name}`],
      });
      const { code, stdout } = await host.attemptDocker(
        "exec",
        id,
        "sh",
        "-c",
        WRITERS[name]!.client,
        "sh",
        sql,
      );
      text = stdout.trim();
      return code === 0;
    };
    await until(`${name} answers ${sql}`, isAnswered, PATIENCE);
    return text;
  }
}
