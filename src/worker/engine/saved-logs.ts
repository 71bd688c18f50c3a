import { mkdir, readFile, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LogSubscriptionOptions } from "../../model/generated/types.ts";
import { compareTimes } from "../../model/log-position.ts";
import { unlessAborted, withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import { pathOf, type DockerHttp } from "./docker/docker-http.ts";
import { linesOfTail, logLines, logsQuery } from "./docker-logs.ts";
import type { LogLine } from "./engine.ts";

/** The first count whose lines fit is saved. */
const LINE_COUNTS = [10_000, 200];
const MAX_BYTES = 4 << 20;
const MAX_FILES = 100;
/** A database may be stopped and waiting. */
const TIMEOUT_MS = 2000;
const TASK_ID = /^\w+$/;

interface SavedLogDeps extends Pick<Context, "clock" | "log"> {
  readonly http: DockerHttp;
  readonly directory: string;
}

/** The last output of tasks whose containers had to be removed early, to free a volume. */
export class SavedLogs {
  readonly #deps: SavedLogDeps;
  /** Spares the disk, which may hang, for all other tasks. */
  readonly #ids: Promise<Set<string>>;

  constructor(deps: SavedLogDeps) {
    this.#deps = deps;
    this.#ids = readdir(deps.directory).then(
      (names) => new Set(names),
      () => new Set(),
    );
  }

  /** Never rejects: the data matters more than the logs. */
  async save(taskId: string, containerId: string, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    if (!TASK_ID.test(taskId)) return;
    await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
      unlessAborted(this.#save(taskId, containerId, deadline), deadline),
    ).catch((error: unknown) => log.info("cannot save a task's logs", { taskId, error }));
  }

  /** Returns undefined if nothing was saved. */
  async read(
    taskId: string,
    tty: boolean,
    { streams, since, tail }: LogSubscriptionOptions,
  ): Promise<readonly LogLine[] | undefined> {
    if (!(await this.#ids).has(taskId)) return undefined;
    const bytes = await readFile(join(this.#deps.directory, taskId)).catch(() => undefined);
    if (!bytes) return undefined;
    const lines: LogLine[] = [];
    for await (const line of logLines(chunksOf(bytes), tty)) lines.push(line);
    return lines
      .slice(tail === 0 ? 0 : Math.max(0, lines.length - linesOfTail(tail)))
      .filter(({ stream }) => streams.length === 0 || streams.includes(stream))
      .filter(({ timestamp }) => !since || compareTimes(timestamp, since) >= 0);
  }

  async remove(taskId: string): Promise<void> {
    if ((await this.#ids).delete(taskId))
      await rm(join(this.#deps.directory, taskId)).catch(() => undefined);
  }

  async #save(taskId: string, containerId: string, signal: AbortSignal): Promise<void> {
    const { directory } = this.#deps;
    for (const count of LINE_COUNTS) {
      const chunks = await this.#fetch(containerId, count, signal);
      if (!chunks) continue;
      const path = join(directory, taskId);
      await mkdir(directory, { recursive: true, mode: 0o700 });
      await writeFile(`${path}_new`, Buffer.concat(chunks), { mode: 0o600 });
      await rename(`${path}_new`, path);
      (await this.#ids).add(taskId);
      return this.#trim();
    }
  }

  async #fetch(id: string, count: number, signal: AbortSignal): Promise<Uint8Array[] | undefined> {
    const query = logsQuery({ streams: [], follow: false, tail: -count - 1 });
    const path = pathOf(`/containers/${id}/logs`, query);
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of await this.#deps.http.bytes({ path }, signal)) {
      if ((size += chunk.length) > MAX_BYTES) return undefined;
      chunks.push(chunk);
    }
    return chunks;
  }

  /** A file remains if its task was deleted while the daemon was stopped. */
  async #trim(): Promise<void> {
    const { directory } = this.#deps;
    const files = [];
    for (const name of await this.#ids)
      files.push({ name, atMs: (await stat(join(directory, name))).mtimeMs });
    for (const { name } of files.sort((a, b) => b.atMs - a.atMs).slice(MAX_FILES))
      await this.remove(name);
  }
}

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}
