import { fork, type ChildProcess, type ForkOptions } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Commands that a child process serves over IPC. */
export type Commands = Readonly<Record<string, (options: never) => Promise<unknown>>>;

interface IpcRequest {
  readonly id: number;
  readonly name: string;
  readonly options: unknown;
}

interface IpcResponse {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

/** Serves commands in the child process until the parent disconnects. */
export function serveCommands(commands: Commands): void {
  const reply = (message: IpcResponse): void => void process.send?.(message);
  process.on("message", ({ id, name, options }: IpcRequest) => {
    const command = commands[name] as ((options: unknown) => Promise<unknown>) | undefined;
    if (!command) throw new Error(`No command ${name}`);
    command(options).then(
      (value) => reply({ id, value }),
      (error: unknown) => reply({ id, error: String(error) }),
    );
  });
  process.once("disconnect", () => process.exit(0));
}

/** The parent's handle to a benchmark process. */
export class Child<C extends Commands> {
  readonly #process: ChildProcess;
  readonly #waiting = new Map<number, (response: IpcResponse) => void>();
  #lastId = 0;

  /** `module` is relative to this file, such as `member.js`. */
  constructor(module: string, options: ForkOptions = {}) {
    const path = fileURLToPath(new URL(module, import.meta.url));
    this.#process = fork(path, { ...options, serialization: "advanced" });
    this.#process.on("message", (response: IpcResponse) => this.#settle(response));
    this.#process.once("exit", () => {
      for (const id of [...this.#waiting.keys()]) this.#settle({ id, error: `${module} ended` });
    });
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  call<N extends keyof C & string>(
    name: N,
    options: Parameters<C[N]>[0],
  ): Promise<Awaited<ReturnType<C[N]>>> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ value, error }) => {
        if (error === undefined) resolve(value as Awaited<ReturnType<C[N]>>);
        else reject(new Error(error));
      });
      this.#process.send({ id, name, options });
    });
  }

  /** Stops the process without closing its connections, as a power loss does. */
  freeze(): void {
    this.#process.kill("SIGSTOP");
  }

  /** Sends SIGKILL and waits for the process to exit. */
  async kill(): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return;
    const ended = new Promise((resolve) => this.#process.once("exit", resolve));
    this.#process.kill("SIGKILL");
    await ended;
  }

  #settle(response: IpcResponse): void {
    this.#waiting.get(response.id)?.(response);
    this.#waiting.delete(response.id);
  }
}

export function residentMb(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1024);
}
