import type { ChildProcess } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { request } from "node:http";
import { join, resolve } from "node:path";
import type { Host } from "../rig/host.ts";
import { attempt, until, type Outcome } from "../rig/shell.ts";

/** Command lines that start the two programs of one Skein version. */
export interface Installation {
  readonly skeind: readonly string[];
  readonly skein: readonly string[];
}

export function builtIn(checkout: string): Installation {
  return {
    skeind: [process.execPath, resolve(checkout, "build/bin/skeind.js")],
    skein: [process.execPath, "--", resolve(checkout, "build/bin/skein.js")],
  };
}

/** As in deploy/skeind.service. */
const UNIT_NICENESS = -10;

/**
 * Applies the unit's `Nice` and `CPUWeight`. Each daemon of the rig has its own session, and a kernel
 * with autogroups applies `nice` only within a session.
 */
const PRIORITY_SCRIPT = `[ ! -e /proc/self/autogroup ] || echo "$1" >/proc/self/autogroup
exec nice -n "$@"`;

/** A skeind on a rig host. Its state directory and log persist across restarts. */
export class Daemon {
  readonly host: Host;
  readonly socket: string;
  readonly stateDirectory: string;
  readonly logFile: string;
  /** A running daemon keeps its version until it restarts. */
  installation = builtIn(".");
  readonly #options: readonly string[];
  readonly #niceness: number;
  #process: ChildProcess | undefined;

  constructor(host: Host, options: readonly string[] = [], niceness = UNIT_NICENESS) {
    this.host = host;
    this.socket = join(host.directory, "skein.sock");
    this.stateDirectory = join(host.directory, "skein");
    this.logFile = join(host.directory, "skeind.log");
    this.#options = options;
    this.#niceness = niceness;
  }

  get name(): string {
    return this.host.name;
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  /** Starts the daemon and waits until its API answers. `wrapper` must exec its arguments. */
  async start(wrapper: readonly string[] = []): Promise<void> {
    await mkdir(this.host.directory, { recursive: true });
    const log = openSync(this.logFile, "a");
    this.#process = await this.host.spawn(
      [
        ...["sh", "-c", PRIORITY_SCRIPT, "sh", String(this.#niceness)],
        ...wrapper,
        ...this.installation.skeind,
        ...["--state-dir", this.stateDirectory],
        ...["--host", `unix://${this.socket}`, "--hostname", this.name],
        ...["--engine", "docker", "--docker-socket", this.host.socketPath],
        ...this.#options,
      ],
      { stdio: ["ignore", log, log] },
    );
    closeSync(log);
    const child = this.#process;
    await until(`skeind of ${this.name} answers`, async () => {
      if (child.exitCode !== null) throw new Error(`skeind of ${this.name} ended:\n${this.log()}`);
      return (await this.get("/_ping")) !== undefined;
    });
  }

  /** Returns the last 40 lines of the log. */
  log(): string {
    return readFileSync(this.logFile, "utf8").split("\n").slice(-40).join("\n");
  }

  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.#process;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    const exited = new Promise<void>((done) => child.once("exit", () => done()));
    child.kill(signal);
    await exited;
  }

  /** Freezes the daemon, as if its machine were suspended. */
  pause(): void {
    this.#process?.kill("SIGSTOP");
  }

  resume(): void {
    this.#process?.kill("SIGCONT");
  }

  async wipe(): Promise<void> {
    await rm(this.stateDirectory, { recursive: true, force: true });
  }

  /** Runs the command line against this daemon, from inside its host. */
  async skein(...args: readonly string[]): Promise<Outcome> {
    const command = await this.host.inside([...this.installation.skein, ...args]);
    return attempt(command, { env: { SKEIN_HOST: `unix://${this.socket}` } });
  }

  /** Like `skein`, but returns stdout and throws on failure. */
  async must(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.skein(...args);
    if (code === 0) return stdout.trimEnd();
    throw new Error(
      `skein ${args.join(" ")} on ${this.name}: exit ${code}: ${stderr.trim()}\n${this.log()}`,
    );
  }

  /** Like `get`, but repeats the request until it succeeds. Use it for values that a test asserts. */
  async read<T>(path: string): Promise<T> {
    let body: T | undefined;
    const isAnswered = async (): Promise<boolean> => (body = await this.get<T>(path)) !== undefined;
    await until(`${this.name} answers ${path}`, isAnswered, { withinMs: 60_000 });
    return body!;
  }

  /** Polls the API once. Returns undefined unless status 200 arrives within 2 s. */
  get<T>(path: string): Promise<T | undefined> {
    return new Promise((done) => {
      const call = request({ socketPath: this.socket, path, timeout: 2000 }, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (part: string) => (text += part));
        response.on("error", () => done(undefined));
        response.on("end", () => {
          // The caller supplies the type. Only /_ping ("OK") and /metrics ("# HELP") are plain text.
          if (response.statusCode !== 200) done(undefined);
          else done((/^[O#]/.test(text) ? text : JSON.parse(text)) as T);
        });
      });
      call.on("timeout", () => call.destroy());
      call.on("error", () => done(undefined));
      call.end();
    });
  }
}
