import { resolve } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { CliEnvironment } from "../../../src/cli/cli-environment.ts";
import { runSkein } from "../../../src/commands/program.ts";
import { inProcessCli } from "../../cli/run-in-process.ts";
import type { SimProcess } from "../../simulator/process.ts";
import type { Simulation } from "../../simulator/simulation.ts";
import type { SimApi } from "./api.ts";
import { composeFileOf, type Checkout } from "./checkout.ts";
import type { SimSocket } from "./sockets.ts";

/** The user kills a command that takes longer. */
const PATIENCE_MS = 90_000;
/** Commands poll more slowly than on a real clock, because their requests are the most expensive part of a run. */
const MIN_SLEEP_MS = 700;

export interface CommandRecord {
  readonly line: string;
  /** The files in the working directory. */
  readonly checkout: Checkout;
  /** Wall time. */
  readonly startMs: number;
  /** Both streams so far, in the order of their writes. */
  output: string;
  status: number | "running" | "killed";
}

/** Runs real commands as a script does, one at a time, each as a process of the simulation. */
export class Laptop {
  readonly commands: CommandRecord[] = [];
  readonly #sim: Simulation;
  readonly #api: SimApi;

  constructor(sim: Simulation, api: SimApi) {
    this.#sim = sim;
    this.#api = api;
  }

  /** Advances time until the command has ended. It is killed after sending `maxChanges` requests that are not reads. */
  async run(checkout: Checkout, line: string, maxChanges = Infinity): Promise<CommandRecord> {
    const sim = this.#sim;
    const command: CommandRecord = {
      line,
      checkout,
      startMs: sim.wallMs,
      output: "",
      status: "running",
    };
    this.commands.push(command);
    sim.note(`${checkout.project}$ skein ${line}`);
    const client = sim.process("skein");
    const sockets: SimSocket[] = [];
    const end = (status: number | "killed"): void => {
      if (!client.isAlive) return;
      command.status = status;
      client.kill();
      for (const socket of sockets) socket.abandon();
    };
    let changes = 0;
    this.#api.onConnect = (socket) => {
      if (!client.isAlive) return socket.abandon();
      sockets.push(socket);
      // Each change has its own connection.
      socket.peer.once("data", (head: Buffer) => {
        if (!/^(GET|HEAD) /.test(head.toString()) && ++changes >= maxChanges) end("killed");
      });
    };
    client.clock.after(PATIENCE_MS, () => end("killed"));
    runSkein(line.split(" "), environmentOf(command, client)).then(end, (error: unknown) =>
      sim.fail(error),
    );
    while (client.isAlive) {
      // Real file operations, such as lazy imports, take no virtual time.
      do await setImmediate();
      while (usesFiles());
      await sim.runUntil(() => !client.isAlive || usesFiles(), 2 * PATIENCE_MS);
    }
    sim.note(`${command.output}exit status: ${command.status}`);
    return command;
  }
}

function usesFiles(): boolean {
  return process.getActiveResourcesInfo().some((kind) => /^(FSReq|CloseReq)/.test(kind));
}

function environmentOf(command: CommandRecord, { clock }: SimProcess): CliEnvironment {
  const folder = `/simulated/${command.checkout.project}`;
  const files = { [`${folder}/compose.yaml`]: composeFileOf(command.checkout) };
  const cli = inProcessCli({ host: "unix:///simulated/skein.sock", folder, files });
  const output = Object.assign(cli.stdout, { write: (text: string) => (command.output += text) });
  return {
    ...cli,
    clock: {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      after: (ms, wake) => clock.after(ms, wake),
      sleep: (ms, signal) => clock.sleep(Math.max(ms, MIN_SLEEP_MS), signal),
    },
    stdout: output,
    stderr: output,
    exists: (path) => cli.exists(resolve(folder, path)),
    readTextFile: (path) => cli.readTextFile(resolve(folder, path)),
    runProgram: (program) => Promise.reject(new Error(`${program} is not installed`)),
  };
}
