import { OperationalError } from "../../src/base/errors.ts";
import { textOf } from "./copier.ts";
import { sharedLength, type Files } from "./sizes.ts";

type Difference = Readonly<Record<string, { readonly keptChars: number; readonly tail: string }>>;

export interface SnapshotStream {
  readonly snapshot: string;
  readonly uuid: string;
  readonly baseUuid: string | undefined;
  /** Absent if nothing has changed. */
  readonly difference?: Difference;
}

export function differenceOf(files: Files, base: Files): Difference {
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => {
      const keptChars = sharedLength(text, base[name] ?? "");
      return [name, { keptChars, tail: text.slice(keptChars) }];
    }),
  );
}

/** Like Btrfs, it does not check the base's contents. "?" stands for a hole. */
export function applied(difference: Difference, base: Files): Files {
  return Object.fromEntries(
    Object.entries(difference).map(([name, { keptChars, tail }]) => [
      name,
      (base[name] ?? "").slice(0, keptChars).padEnd(keptChars, "?") + tail,
    ]),
  );
}

export async function parseStream<T>(stream: AsyncIterable<Uint8Array>): Promise<T> {
  const text = await textOf(stream);
  try {
    return JSON.parse(text) as T;
  } catch (cause) {
    throw new OperationalError("failedPrecondition", "the stream is truncated", { cause });
  }
}
