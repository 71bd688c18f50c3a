import { spawn, type ChildProcess, type StdioOptions } from "node:child_process";
import { resolve } from "node:path";
import { until } from "../rig/shell.ts";
import type { LoadReport } from "./load-client.ts";

const CLIENT = resolve("build/test/e2e/skein/load-client.js");

export interface LoadOptions {
  /** Highest number of requests per second. */
  readonly rate: number;
  /** `HOST:PORT` addresses, used round-robin. */
  readonly targets: readonly string[];
  readonly nameserver?: string;
  /** Sends requests from this process's network namespace. Defaults to this machine's namespace. */
  readonly pid?: number;
  /** Path of a network namespace, instead of `pid`. */
  readonly namespace?: string;
}

/** A child process that sends requests until `end` is called. */
export class Load {
  readonly #child: ChildProcess;
  readonly #report: Promise<LoadReport>;
  #output = "";

  private constructor(child: ChildProcess) {
    this.#child = child;
    child.stdout?.setEncoding("utf8").on("data", (part: string) => (this.#output += part));
    this.#report = new Promise((done, fail) => {
      child.once("error", fail);
      child.once("close", (code) => {
        // load-client prints a LoadReport.
        if (code === 0) done(JSON.parse(this.#output) as LoadReport);
        else fail(new Error(`The load ended with ${code ?? "a signal"}`));
      });
    });
    // `end` reports the error.
    this.#report.catch(() => undefined);
  }

  static begin({ rate, targets, nameserver = "-", pid, namespace }: LoadOptions): Load {
    const path = pid === undefined ? namespace : `/proc/${pid}/ns/net`;
    const client = [process.execPath, CLIENT, String(rate), nameserver, ...targets];
    const stdio: StdioOptions = ["pipe", "pipe", "inherit"];
    const program = path === undefined ? "env" : "nsenter";
    const args = path === undefined ? client : [`--net=${path}`, ...client];
    return new Load(spawn(program, args, { stdio }));
  }

  /** Waits until `count` more requests have been answered or have failed. */
  async untilMore(count: number): Promise<void> {
    const goal = this.#output.length + count;
    await until(`${count} more requests have finished`, () => this.#output.length >= goal, {
      withinMs: 120_000,
    });
  }

  /** Stops sending and returns the report once all pending requests have finished. */
  end(): Promise<LoadReport> {
    this.#child.stdin?.end();
    return this.#report;
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
  }
}
