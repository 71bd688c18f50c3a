import type { LogMessage } from "../../../model/generated/types.ts";
import type { Store } from "../../store/store.ts";
import type { Archive } from "../archive.ts";
import type { Mark, Marks } from "../core/line-marks.ts";
import { formatLine, formatMarks, marksIn, type LineSource } from "./log-format.ts";
import { purgedMs } from "./log-settings.ts";

/** Buffers the lines of one service, and knows the last line of each of its tasks. */
export class FolderWriter {
  readonly #archive: Archive;
  readonly #store: Store;
  readonly #folder: string;
  readonly #marks = new Map<string, Marks>();
  readonly #purgedMs: number;
  #lines: string[] = [];
  #loading: Promise<void> | undefined;

  constructor({ archive, store }: { archive: Archive; store: Store }, folder: string) {
    this.#archive = archive;
    this.#store = store;
    this.#folder = folder;
    this.#purgedMs = store.view((tx) => purgedMs(tx, folder));
  }

  async marksOf(taskId: string): Promise<Marks | undefined> {
    await (this.#loading ??= this.#load());
    return this.#marks.get(taskId);
  }

  add(source: LineSource, mark: Mark, line: Pick<LogMessage, "stream" | "data">): void {
    this.#lines.push(formatLine(source, mark, line));
    this.#advance(source.taskId, { [line.stream]: mark });
  }

  async flush(): Promise<void> {
    if (this.#lines.length === 0) return;
    await this.#archive.write(this.#folder, (isNewFile) =>
      this.#store.view((tx) => {
        const lines = this.#lines;
        this.#lines = [];
        if (purgedMs(tx, this.#folder) !== this.#purgedMs) return [];
        if (!isNewFile) return lines;
        for (const id of this.#marks.keys()) if (!tx.tasks.get(id)) this.#marks.delete(id);
        // After the lines, so that no truncated copy claims lines that it lacks.
        return lines.concat([...this.#marks].map(([id, marks]) => formatMarks(id, marks)));
      }),
    );
  }

  async #load(): Promise<void> {
    const newest = this.#archive.since([this.#folder], 0).findLast(({ size }) => size > 0);
    if (!newest) return;
    for await (const lines of this.#archive.lines(newest))
      for (const { taskId, marks } of lines.flatMap((each) => marksIn(each) ?? []))
        this.#advance(taskId, marks);
  }

  #advance(taskId: string, marks: Marks): void {
    this.#marks.set(taskId, Object.assign({}, this.#marks.get(taskId), marks));
  }
}
