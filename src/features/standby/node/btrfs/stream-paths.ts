/** Values by the present paths of their files on the receiver. At the stream's end, those are the snapshot's paths. */
export class StreamPaths<T> {
  readonly #values = new Map<string, T>();
  /** The paths and their parents, so that most renames need no search. */
  readonly #prefixes = new Set<string>();

  get(path: string): T | undefined {
    return this.#values.get(path);
  }

  entries(): Iterable<readonly [string, T]> {
    return this.#values;
  }

  put(path: string, value: T): T {
    this.#values.set(path, value);
    for (let end = path.length; end > 0; end = path.lastIndexOf("/", end - 1))
      this.#prefixes.add(path.slice(0, end));
    return value;
  }

  rename(from: string, to: string): void {
    if (!this.#prefixes.has(from)) return;
    const moved = [...this.#values].filter(([each]) => `${each}/`.startsWith(`${from}/`));
    for (const [path, value] of moved) {
      this.#values.delete(path);
      this.put(to + path.slice(from.length), value);
    }
  }
}
