import type { Duplex } from "node:stream";
import { isRecord } from "../../base/object/is-record.ts";
import type { ShellOutput } from "../../model/board/details.ts";
import { newId } from "../../system/entropy.ts";
import { ApiError } from "../api-error.ts";
import { callEngine } from "../engine/call-engine.ts";
import type { RemoteEngine } from "../engine/remote/remote-engine.ts";
import type { BoardApiDeps } from "./board-source.ts";
import { openTaskEngine } from "./task-engine.ts";

const EXEC = {
  Cmd: ["sh"],
  Env: ["TERM=xterm-256color"],
  Tty: true,
  AttachStdin: true,
  AttachStdout: true,
  AttachStderr: true,
};
/** Time for each of the two keys that end an abandoned shell to take effect. */
const HANG_UP_MS = 500;

interface Shell {
  write(text: string): Promise<void>;
  resize(columns: number, rows: number): Promise<unknown>;
}

/** Open shells. They use passages, so the limits and the audit log of `docker exec` apply. */
export class Shells {
  readonly #deps: BoardApiDeps;
  readonly #open = new Map<string, Shell>();

  constructor(deps: BoardApiDeps) {
    this.#deps = deps;
  }

  get(shellId: string): Shell {
    const shell = this.#open.get(shellId);
    if (!shell) throw new ApiError(404, "The shell has ended");
    return shell;
  }

  /** Starts a shell, and returns its output. The shell ends when `signal` aborts. */
  async open(
    taskId: string,
    client: string,
    signal: AbortSignal,
  ): Promise<AsyncIterable<ShellOutput>> {
    const { source, clock, entropy } = this.#deps;
    const connect = (lifetime: AbortSignal): Promise<[RemoteEngine, containerId: string]> =>
      openTaskEngine(source().control(), clock, { taskId, client }, lifetime);
    const post = async (
      urlOf: (containerId: string) => string,
      body?: object,
    ): Promise<unknown> => {
      const [engine, containerId] = await connect(signal);
      const response = callEngine(engine, {
        method: "POST",
        url: urlOf(containerId),
        body,
        signal,
      });
      return (await response.finally(() => engine.close())).value;
    };
    const created = await post((containerId) => `/containers/${containerId}/exec`, EXEC);
    const exec = `/exec/${encodeURIComponent(isRecord(created) ? String(created["Id"]) : "")}`;
    // This passage outlives the request, to deliver the keys of `hangUp`.
    const [engine] = await connect(new AbortController().signal);
    const socket = await attach(engine, `${exec}/start`, signal);
    const shellId = newId(entropy);
    this.#open.set(shellId, {
      write: (text) => new Promise((resolve) => socket.write(text, () => resolve())),
      resize: (columns, rows) => post(() => `${exec}/resize?w=${columns}&h=${rows}`),
    });
    // The engine has no call that stops an exec, so send Ctrl-C and Ctrl-D.
    const hangUp = (): void => {
      socket.write("\u0003");
      clock.after(HANG_UP_MS, () => socket.write("\u0004"));
      clock.after(2 * HANG_UP_MS, () => socket.destroy());
    };
    signal.addEventListener("abort", hangUp);
    socket.once("close", () => {
      this.#open.delete(shellId);
      signal.removeEventListener("abort", hangUp);
    });
    return outputOf(shellId, socket);
  }
}

function attach(engine: RemoteEngine, path: string, signal: AbortSignal): Promise<Duplex> {
  const headers = { Connection: "Upgrade", Upgrade: "tcp", "Content-Type": "application/json" };
  return new Promise((resolve, reject) => {
    const fail = (): void => {
      engine.close();
      reject(new ApiError(502, `The engine of ${engine.owner} did not start the shell`));
    };
    const call = engine
      .request({ method: "POST", path, headers })
      .on("error", fail)
      .on("response", fail);
    signal.addEventListener("abort", fail);
    call.on("upgrade", (_, socket, early) => {
      signal.removeEventListener("abort", fail);
      if (early.length > 0) socket.unshift(early);
      resolve(socket);
    });
    if (signal.aborted) fail();
    else call.end(JSON.stringify({ Tty: true }));
  });
}

async function* outputOf(shellId: string, socket: Duplex): AsyncGenerator<ShellOutput> {
  yield { shellId, text: "" };
  for await (const text of socket.setEncoding("utf8").iterator({ destroyOnReturn: false })) {
    yield { shellId, text: String(text) };
  }
  socket.destroy();
}
