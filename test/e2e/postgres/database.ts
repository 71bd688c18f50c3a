import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../rig/host.ts";
import { POSTGRES_IMAGE } from "../rig/postgres-image.ts";
import { until } from "../rig/shell.ts";
import type { Cluster } from "../skein/cluster.ts";
import { Connection } from "./connection.ts";
import { Writer } from "./writer.ts";

/**
 * Logs each start on the volume. All processes of a server inherit the lock, so the kernel reports
 * an overlap, even across a power cut or the removal of a container. The second server starts all
 * the same: Postgres's own lock file cannot detect a server in another container.
 */
export const SERVER_SCRIPT = `exec 9>> /data/starts
flock --nonblock 9 && lock=alone || lock=overlap
echo "$(date -u +%T) $(hostname) $lock" >&9
if [ ! -d /data/pg ]; then
  rm -rf /data/draft
  initdb --no-sync --no-locale --auth=trust --wal-segsize=1 /data/draft
  echo "host all all all trust" >> /data/draft/pg_hba.conf
  echo "CREATE TABLE ledger (id integer PRIMARY KEY)" | postgres --single -D /data/draft postgres
  mv /data/draft /data/pg
fi
exec postgres -D /data/pg -h 0.0.0.0 -k "" -B 8MB -c jit=off -c cluster_name="$NODE"`;

/** Prints the rows of a volume that has no server. */
const DUMP_SCRIPT = `echo "COPY ledger TO '/tmp/rows'" | postgres --single -D /data/pg postgres >&2
cat /tmp/rows`;

const RECOVERY_MS = 120_000;

/** A Postgres service with one replica and a local volume, and its client. */
export class Database implements AsyncDisposable {
  readonly name: string;
  /** Host that runs the server when a fault begins. */
  readonly home: Host;
  /** True if the service is constrained to `home`. */
  readonly isPinned: boolean;
  readonly #cluster: Cluster;
  readonly #port: number;
  readonly #writer: Writer;

  constructor(cluster: Cluster, home: Host, isPinned: boolean, port: number) {
    this.name = `${isPinned ? "pinned" : "free"}-${home.name}`;
    this.home = home;
    this.isPinned = isPinned;
    this.#cluster = cluster;
    this.#port = port;
    const addresses = cluster.rig.hosts.map(({ address }) => address);
    this.#writer = new Writer(addresses, port);
  }

  get rowCount(): number {
    return [...this.#writer.acknowledged.values()].flat().length;
  }

  /** Keeps the default stop signal: Postgres then waits for its clients, so it stops slowly. */
  async create(...flags: readonly string[]): Promise<void> {
    await this.#service(
      ...["create", "--name", this.name, "--constraint", this.#constraint, "--user", "postgres"],
      ...["--mount", `src=${this.name},dst=/data`, "--publish", `${this.#port}:5432`],
      ...["--env", "NODE={{.Node.Hostname}}", "--env", "TZ=GMT", ...flags],
      ...[POSTGRES_IMAGE, "sh", "-ec", SERVER_SCRIPT],
    );
    await this.#settleAtHome();
  }

  /** Moves a server that has failed over back to its home. */
  async moveHome(): Promise<void> {
    await this.#service("update", "--constraint-add", this.#constraint, this.name);
    await this.#settleAtHome();
  }

  /** Waits until only the desired task has a container, and commits rows. Returns its host. */
  async untilServing(): Promise<Host> {
    let host: Host | undefined;
    let before: number | undefined;
    const isServing = async (): Promise<boolean> => {
      const previous = host;
      host = await this.#soleHost();
      if (host === undefined) return false;
      const count = this.#writer.rowsOn(host.name).length;
      if (host !== previous) before = count;
      return count > before!;
    };
    await until(`${this.name} commits rows`, isServing, {
      withinMs: RECOVERY_MS,
      everyMs: 500,
    }).catch((error: unknown) => {
      throw new Error(`${String(error)}; the client's last error: ${this.#writer.lastError}`);
    });
    return host!;
  }

  /** Lists the starts of servers on all hosts, such as `h2 12:00:00 CONTAINER alone`. */
  starts(): readonly string[] {
    return this.#cluster.rig.hosts.flatMap(({ name, directory }) => {
      const file = join(directory, "data/volumes", this.name, "_data/starts");
      const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
      return lines.map((line) => `${name} ${line}`);
    });
  }

  /** Lists the acknowledged rows that are missing from their volume. The server must be at home. */
  async lostRows(): Promise<readonly number[]> {
    const lost: number[] = [];
    for (const host of this.#cluster.rig.hosts) {
      const rows = this.#writer.rowsOn(host.name);
      if (rows.length === 0) continue;
      const text = await (host === this.home ? this.#selectRows() : this.#dumpRows(host));
      const stored = new Set(text.split("\n").map(Number));
      lost.push(...rows.filter((row) => !stored.has(row)));
    }
    return lost;
  }

  /** Like `lostRows`, for a volume that has moved: the server must have the rows of every host. */
  async rowsNotServed(): Promise<readonly number[]> {
    const rows = [...this.#writer.acknowledged.values()].flat();
    const stored = new Set((await this.#selectRows()).split("\n").map(Number));
    return rows.filter((row) => !stored.has(row));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#writer[Symbol.asyncDispose]();
  }

  get #constraint(): string {
    return `node.hostname==${this.home.name}`;
  }

  async #service(verb: string, ...args: readonly string[]): Promise<void> {
    await this.#cluster.daemon(1).must("service", verb, "--detach", "--no-resolve-image", ...args);
  }

  /** Removing a constraint does not restart the task. */
  async #settleAtHome(): Promise<void> {
    await until(`${this.name} is at home`, async () => (await this.untilServing()) === this.home, {
      withinMs: RECOVERY_MS,
    });
    if (!this.isPinned)
      await this.#service("update", "--constraint-rm", this.#constraint, this.name);
  }

  /** Returns the host of the only running container, if it belongs to the only desired task. */
  async #soleHost(): Promise<Host | undefined> {
    const cluster = this.#cluster;
    const [task, ...others] = (await cluster.wanted(cluster.daemon(1), this.name)) ?? [];
    if (task?.Status.State !== "running" || others.length > 0) return undefined;
    const containers = await Promise.all(
      cluster.daemons.map((daemon) => cluster.containersOn(daemon, this.name)),
    );
    if (containers.flat().join() !== task.Status.ContainerStatus?.ContainerID) return undefined;
    return cluster.rig.hosts[containers.findIndex((ids) => ids.length > 0)];
  }

  async #selectRows(): Promise<string> {
    using connection = await Connection.open(this.home.address, this.#port, RECOVERY_MS);
    return await connection.query("SELECT string_agg(id::text, E'\\n') FROM ledger");
  }

  #dumpRows(host: Host): Promise<string> {
    const options = `--rm --network none --user postgres --volume ${this.name}:/data`.split(" ");
    return host.docker("run", ...options, POSTGRES_IMAGE, "sh", "-ec", DUMP_SCRIPT);
  }
}
