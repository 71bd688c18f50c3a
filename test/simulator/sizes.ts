import { STAGING_PREFIX } from "../../src/model/task/named-volumes.ts";

/** The text of each volume, by name. */
export type Files = Readonly<Record<string, string>>;

interface Size {
  readonly bytes: number;
  readonly bytesPerChar: number;
}

const KEPT_SUFFIX = /\.(?:replaced|original)-[\w-]+$/;

/** The bytes that the texts of volumes stand for, on all hosts. An empty text stands for none. */
export class Sizes {
  readonly #byName = new Map<string, Size>();
  readonly #pathsByVolume = new Map<string, string>();
  readonly #defaults = new Map<string, Size>();
  #defaultOf: ((name: string) => Size) | undefined;

  /** Sets the size of a volume or path. Each changed character of its text rewrites `bytesPerChar` of it. */
  set(name: string, bytes: number, bytesPerChar = 0): void {
    this.#byName.set(name, { bytes, bytesPerChar });
  }

  /** Gives a size to all names that have none of their own. `sizeOf` is called once for each. */
  setDefault(sizeOf: (name: string) => number, bytesPerChar: number): void {
    this.#defaultOf = (name) => ({ bytes: sizeOf(name), bytesPerChar });
  }

  /** Gives the volume the path's size, unless it has its own. */
  link(volume: string, path: string): void {
    this.#pathsByVolume.set(volume, path);
  }

  /** Returns the size of the text, or of its difference from `base`. */
  of(name: string, text: string, base = ""): number {
    const size = this.#find(name);
    if (!size || text === "") return 0;
    if (base === "") return size.bytes;
    const changedChars = Math.max(text.length, base.length) - sharedLength(text, base);
    return Math.min(size.bytes, changedChars * size.bytesPerChar);
  }

  /** Replaced data was renamed, so it differs only from the former text of its volume. */
  ofFiles(files: Files, base: Files = {}): number {
    const baseOf = (name: string) => base[name] ?? base[name.replace(KEPT_SUFFIX, "")];
    return Object.entries(files).reduce(
      (sum, [name, text]) => sum + this.of(name, text, baseOf(name)),
      0,
    );
  }

  /** Returns the space for these versions in one pool, where they share unchanged data. */
  ofVersions(versions: readonly Files[]): number {
    if (this.#byName.size === 0 && !this.#defaultOf) return 0;
    const entries = versions.flatMap((files) => Object.entries(files));
    const previous = new Map<Size | undefined, string>();
    let bytes = 0;
    // In this order, each text follows the one with which it shares most.
    for (const [name, text] of entries.sort(([, a], [, b]) => Number(a > b) - Number(a < b))) {
      bytes += this.of(name, text, previous.get(this.#find(name)));
      previous.set(this.#find(name), text);
    }
    return bytes;
  }

  #find(name: string): Size | undefined {
    const source = name.replace(KEPT_SUFFIX, "");
    const origin = this.#pathsByVolume.get(source) ?? source;
    const size = this.#byName.get(source) ?? this.#byName.get(origin) ?? this.#defaults.get(origin);
    if (size || !this.#defaultOf || name.startsWith(STAGING_PREFIX)) return size;
    return this.#defaults.set(origin, this.#defaultOf(origin)).get(origin);
  }
}

/** Returns the length of the common prefix. */
export function sharedLength(a: string, b: string): number {
  if (a.startsWith(b)) return b.length;
  let length = 0;
  while (a[length] === b[length]) length++;
  return length;
}
