import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import type { Overview } from "../../src/model/board/messages.ts";
import { skein } from "../../test/cli/run-in-process.ts";
import { until } from "../../test/e2e/rig/shell.ts";
import { get } from "../quickstart/api.ts";
import { killMarked, startDaemon, stopDaemon, type Daemon } from "../quickstart/daemons.ts";

const SERVER = 'while :; do echo "query $((RANDOM % 90)) ms, $RANDOM hits"; sleep 10; done';
const CRASH = "echo 'cannot open /data/thumbnails' >&2; exit 1";
const REPLICAS = { web: 14, api: 9, cart: 5, auth: 3, queue: 6, checkout: 4, mail: 2 };

/** Five real daemons on loopback addresses, whose tasks are processes. */
export class DemoCluster implements AsyncDisposable {
  readonly daemons: Daemon[] = [];
  readonly #home = mkdtempSync(join(tmpdir(), "skein-pictures-"));
  readonly #mark = `DEMO=${this.#home}`;

  /** Ends with a dead worker, a task without a node and a restart loop. */
  async start(): Promise<void> {
    for (const name of ["m1", "m2", "m3", "w1", "w2"]) await this.#addNode(name);
    await this.#create("search", SERVER, "--replicas=5", "--update-parallelism=0", reserve(0.2));
    await this.#untilRunning(5);
    await this.#run(["service", "update", "--detach", reserve(0.45), "search"]);
    for (const [name, count] of Object.entries(REPLICAS))
      await this.#create(name, SERVER, `--replicas=${count}`, reserve(0.03));
    await this.#untilRunning(48);
    this.daemons.at(-1)!.process.kill("SIGKILL");
    await this.#create("images", CRASH, "--restart-delay=20s");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.daemons.map(stopDaemon));
    killMarked(this.#mark);
    rmSync(this.#home, { recursive: true, force: true, maxRetries: 3 });
  }

  async #addNode(name: string): Promise<void> {
    const [first] = this.daemons;
    const address = `127.77.${process.pid % 250}.${this.daemons.length + 1}:2377`;
    const options = [
      "--engine=process",
      "--board-write",
      "--raft-tick=200",
      `--memory-dir=${this.#home}/${name}/memory`,
    ];
    const daemon = await startDaemon(this.#home, name, address, options);
    this.daemons.push(daemon);
    const role = name.startsWith("m") ? "manager" : "worker";
    const command = first
      ? ["join", "--token", await this.#run(["join-token", "-q", role]), first.address]
      : ["init"];
    await this.#run(
      [...command, `--listen-addr=${address}`, `--advertise-addr=${address}`],
      daemon,
    );
  }

  #create(name: string, script: string, ...flags: string[]): Promise<string> {
    const common = ["--detach", "--no-resolve-image", `--name=${name}`, `--env=${this.#mark}`];
    return this.#run([
      "service",
      "create",
      ...common,
      ...flags,
      `shop/${name}:2.14`,
      "bash",
      "-c",
      script,
    ]);
  }

  #untilRunning(count: number): Promise<void> {
    const isRunning = async (): Promise<boolean> => {
      const overview = await get<Overview>(this.daemons[0]!.socket, "/board/api/overview");
      return overview?.nodes.reduce((sum, { running }) => sum + running, 0) === count;
    };
    return until(`${count} tasks run`, isRunning, { withinMs: 120_000, everyMs: 500 });
  }

  async #run(args: readonly string[], { socket } = this.daemons[0]!): Promise<string> {
    const { code, stdout, stderr } = await skein(args, { host: `unix://${socket}` });
    if (code !== 0) throw new Error(stderr);
    return stdout.trim();
  }
}

/** Every node reports the memory of this machine. */
function reserve(share: number): string {
  return `--reserve-memory=${Math.round((share * totalmem()) / 2 ** 26) * 64}M`;
}
