import { setTimeout as sleep } from "node:timers/promises";
import { Connection } from "../../test/e2e/postgres/connection.ts";
import { importImages, tagOf } from "../../test/e2e/projects/debian-images.ts";
import { ProjectFolder } from "../../test/e2e/projects/project-folder.ts";
import { Cluster } from "../../test/e2e/skein/cluster.ts";
import { builtIn } from "../../test/e2e/skein/daemon.ts";
import { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { hostCpuMs } from "../swarm/cpu-time.ts";

const PORT = 5432;
const VOLUME = "shop_db";
const ATTEMPT_PERIOD_MS = 250;
const ATTEMPT_MS = 2000;
const GIVE_UP_MS = 180_000;
const TRANSACTIONS_PER_SECOND = 100;

const PROJECT = {
  services: {
    db: {
      image: tagOf("postgres"),
      pull_policy: "never",
      restart: "always",
      // `Connection` has no passwords.
      command: ["sh", "-c", "sed -i s/scram-sha-256/trust/ /entrypoint.sh; exec sh /entrypoint.sh"],
      environment: { POSTGRES_PASSWORD: "shop", PGUSER: "postgres" },
      ports: [`${PORT}:${PORT}`],
      volumes: ["db:/var/lib/postgresql/data"],
      "x-skein": { standby: "auto" },
    },
  },
  volumes: { db: {} },
};

/** Postgres with a standby, on three managers of one release. */
export class Database {
  readonly #scene: StandbyScene;

  private constructor(cluster: Cluster) {
    this.#scene = new StandbyScene(cluster);
  }

  /** The daemons run on the program `node`. */
  static async up(checkout: string, node: string): Promise<Database> {
    const { skein, skeind } = builtIn(checkout);
    const installation = { skein, skeind: skeind.with(0, node) };
    return new Database(await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3, installation }));
  }

  async deploy(): Promise<void> {
    const scene = this.#scene;
    await importImages(scene.cluster.rig.hosts, ["postgres"]);
    const folder = await ProjectFolder.create(scene.manager, "shop");
    await folder.write("compose.yaml", JSON.stringify(PROJECT));
    await folder.run("skein up");
    await scene.untilCopied(VOLUME);
    await this.#untilConfirmed("create table if not exists orders (at timestamptz)");
  }

  /** CPU time of all hosts, without their containers. */
  async cpuMs(): Promise<number> {
    const times = await Promise.all(this.#scene.cluster.rig.hosts.map(hostCpuMs));
    return times.reduce((sum, ms) => sum + ms, 0);
  }

  async runLoad(seconds: number): Promise<void> {
    const home = await this.#scene.home(VOLUME);
    const [id = ""] = await this.#scene.cluster.containersOn(home, "shop_db");
    const script = `pgbench -iq -s 10; pgbench -c 4 --rate ${TRANSACTIONS_PER_SECOND} --time ${seconds}`;
    await home.host.exec(["docker", "exec", id, "sh", "-ec", script], {
      env: { DOCKER_HOST: `unix://${home.host.socketPath}` },
      timeoutMs: seconds * 1000 + GIVE_UP_MS,
    });
  }

  async untilCopied(): Promise<void> {
    await this.#scene.untilCopied(VOLUME);
  }

  /** Returns the seconds from a power cut of the home until a write is confirmed. */
  async cutPower(): Promise<number> {
    const home = await this.#scene.home(VOLUME);
    const fromMs = performance.now();
    await this.#scene.switchOff(home);
    const confirmedMs = await this.#untilConfirmed("insert into orders values (now())");
    return Math.round((confirmedMs - fromMs) / 100) / 10;
  }

  async restorePower(): Promise<void> {
    const { cluster, living } = this.#scene;
    for (const daemon of cluster.daemons)
      if (!living.includes(daemon)) await this.#scene.switchOn(daemon);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#scene.cluster[Symbol.asyncDispose]();
  }

  /** Attempts overlap, so that one which hangs does not delay the result. Returns the time of the first success. */
  async #untilConfirmed(statement: string): Promise<number> {
    const confirmations: number[] = [];
    const attempt = async (): Promise<void> => {
      using connection = await Connection.open(this.#scene.manager.host.address, PORT, ATTEMPT_MS);
      await connection.query(statement);
      confirmations.push(performance.now());
    };
    const endMs = performance.now() + GIVE_UP_MS;
    while (confirmations[0] === undefined) {
      if (performance.now() > endMs) throw new Error(`Postgres did not confirm: ${statement}`);
      attempt().catch(() => undefined);
      await sleep(ATTEMPT_PERIOD_MS);
    }
    return confirmations[0];
  }
}
