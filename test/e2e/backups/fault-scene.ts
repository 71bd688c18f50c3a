import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { STAGING_PREFIX } from "../../../src/model/task/named-volumes.ts";
import { commandOf } from "../../features/backups/restic-process.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { attempt, run, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { volumeDirectory } from "../skein/volume-files.ts";
import { Breakpoints, type Breakpoint } from "./breakpoints.ts";

/** db records a start on volumes of different ages. */
const COMPOSE = `services:
  db: &service
    image: ${IMAGE}
    command: sh -c '[ "$$(cat /data/rows)" = "$$(cat /wal/rows)" ] || touch /data/mixed; exec sleep 9999'
    restart: always
    pull_policy: never
    stop_signal: SIGKILL
    volumes: ["data:/data", "wal:/wal"]
    deploy: { placement: { constraints: [node.role==worker] }, update_config: { monitor: 100ms } }
  app: { <<: *service, command: sleep 9999, volumes: ["new:/new"] }
volumes: { data: {}, wal: {}, new: {} }`;

export type Victim = "program" | "leader" | "home" | "target";

/** A project on a worker, with one backup of db's volumes in a directory on a small disk. */
export class FaultScene {
  readonly directory = mkdtempSync(join(tmpdir(), "faults-"));
  readonly disk = join(this.directory, "disk");
  readonly store = join(this.disk, "store");
  readonly keyFile = join(this.directory, "key");
  readonly #breakpoints = new Breakpoints(this.directory);
  #cluster: Cluster | undefined;
  #firstId = "";

  get cluster(): Cluster {
    return this.#cluster!;
  }

  get leader(): Daemon {
    return this.cluster.daemon(1);
  }

  get home(): Daemon {
    return this.cluster.daemon(2);
  }

  get target(): Daemon {
    return this.cluster.daemon(3);
  }

  async start(): Promise<void> {
    await useRestic();
    await this.#breakpoints.install(["restic", "tar", "sync"]);
    mkdirSync(this.disk);
    await run(["mount", "-t", "tmpfs", "-o", "size=100m", "store", this.disk]);
    this.#cluster = await Cluster.up({ hosts: 3 }, { managers: 1, nodes: 3 });
    writeFileSync(join(this.directory, "compose.yaml"), COMPOSE);
    await this.must("node update --availability pause h3");
    await this.must(`up -p shop -f ${this.directory}/compose.yaml`);
    await this.must("node update --availability active h3");
    await this.onHome("head -c 16M /dev/urandom > shop_data/_data/table");
    await this.write("saved");
    const key = await this.must(`backups enable ${this.store} --schedule off --keep last=99`);
    writeFileSync(this.keyFile, key);
    await this.must("backups run shop_data");
    this.#firstId = await this.must("backups ls -q shop_data");
  }

  async stop(): Promise<void> {
    await this.#cluster?.[Symbol.asyncDispose]();
    await attempt(["umount", "--lazy", this.disk]);
    rmSync(this.directory, { recursive: true });
  }

  must(line: string): Promise<string> {
    return this.leader.must(...line.split(" "));
  }

  /** Returns the error output of a command that must fail. */
  async failure(t: ExecutionContext, line: string): Promise<string> {
    const { host, installation, socket } = this.leader;
    // Restic retries a lost server for up to two minutes.
    const options = { env: { SKEIN_HOST: `unix://${socket}` }, timeoutMs: 300_000 };
    const { code, stderr } = await host.attempt(
      [...installation.skein, ...line.split(" ")],
      options,
    );
    t.log(stderr.trim());
    t.is(code, 1);
    return stderr;
  }

  /** Like `failure`, with a fault while a program is stopped at the breakpoint. */
  async interrupt(
    t: ExecutionContext,
    line: string,
    breakpoint: Breakpoint,
    fault: Victim | (() => Promise<unknown>),
  ): Promise<string> {
    const [reached, failed] = [this.#breakpoints.reach(breakpoint), this.failure(t, line)];
    const pid = await reached;
    const daemon = typeof fault === "string" && fault !== "program" ? this[fault] : undefined;
    await (typeof fault === "string" ? daemon?.kill() : fault());
    // The program may have ended with its daemon.
    await attempt(["sh", "-c", `kill -${fault === "program" ? "KILL" : "CONT"} ${pid}`]);
    const error = await failed;
    await until("the program has ended", () => commandOf(pid) === "");
    await until(
      "nothing is paused",
      async () => (await this.home.host.containerIds({ status: ["paused"] })).length === 0,
    );
    await daemon?.start();
    return error;
  }

  /** Runs a script in the directory of the home's volumes. */
  onHome(script: string): Promise<string> {
    const { host } = this.home;
    return host.exec(["sh", "-ec", script], { cwd: join(host.directory, "data/volumes") });
  }

  async write(rows: string): Promise<void> {
    await this.onHome(`printf ${rows} | tee shop_data/_data/rows shop_wal/_data/rows`);
  }

  rowsOn({ host }: Daemon): readonly string[] {
    return ["shop_data", "shop_wal"].map((name) =>
      readFileSync(join(volumeDirectory(host, name), "rows"), "utf8"),
    );
  }

  containers(): Promise<readonly string[]> {
    return this.cluster.containersOn(this.home, "shop_db");
  }

  /** Reads a backup with stock restic. */
  savedRows(store = this.store, id = this.#firstId): Promise<string> {
    const flags = [
      "--no-cache",
      "--no-lock",
      "-r",
      `${store}/volumes/shop_data`,
      "-p",
      this.keyFile,
    ];
    return run(["restic", ...flags, "dump", id, "/_data/rows"]);
  }

  /** Waits until no copy or lock is left, and the home takes orders. */
  async untilClean(): Promise<void> {
    for (const { host } of this.cluster.daemons)
      await until(
        "the copies are deleted",
        async () => !(await host.docker("volume", "ls", "-q")).includes(STAGING_PREFIX),
      );
    await until(
      "no repository is locked",
      async () => (await run(["find", this.store, "-path", "*/locks/*"])) === "",
    );
    await this.cluster.untilReady(3);
    await until("the home takes orders", async () =>
      (await this.leader.skein("volume", "ls")).stdout.includes("MiB"),
    );
  }

  /** Checks that db runs on these rows, and that the first backup is readable. */
  async check(t: ExecutionContext, rows: string): Promise<void> {
    await this.untilClean();
    await this.cluster.untilRunning(this.leader, "shop_db", 1);
    t.is((await this.containers()).length, 1);
    t.deepEqual(this.rowsOn(this.home), [rows, rows]);
    t.is(await this.onHome("find . -name mixed"), "");
    t.is(await this.savedRows(), "saved");
  }
}
