/** The time and the details. Unlike a time alone, they do not occur in a task's output. */
const PREFIX = /(\d{4}-\d\d-\d\dT[\d:.]{18}Z) (\S*com\.docker\.swarm\.task\.id=\S*) /;
/** A longer line is passed on in parts. */
const MAX_PENDING_CHARS = 1 << 20;

interface TtyLine {
  readonly bytes: Uint8Array;
  /** Undefined for the rest of a line. */
  readonly time?: string;
}

/**
 * Splits an unframed log stream with times and details into lines, and keeps the wanted prefixes. A
 * prefix may also follow another task's unfinished line.
 */
export async function* ttyLines(
  chunks: AsyncIterable<Uint8Array>,
  wanted: { readonly timestamps?: boolean; readonly details?: boolean },
): AsyncGenerator<TtyLine> {
  function* linesOf(text: string): Generator<TtyLine> {
    const [rest = "", ...parts] = text.split(PREFIX);
    if (rest !== "") yield { bytes: Buffer.from(rest, "latin1") };
    for (let at = 0; at < parts.length; at += 3) {
      const [time = "", details = "", line = ""] = parts.slice(at, at + 3);
      const prefix = (wanted.timestamps ? `${time} ` : "") + (wanted.details ? `${details} ` : "");
      yield { time, bytes: Buffer.from(prefix + line, "latin1") };
    }
  }
  let pending = "";
  for await (const chunk of chunks) {
    pending += Buffer.from(chunk).toString("latin1");
    const end = pending.lastIndexOf("\n") + 1;
    const cut = pending.length - end > MAX_PENDING_CHARS ? pending.length : end;
    yield* linesOf(pending.slice(0, cut));
    pending = pending.slice(cut);
  }
  yield* linesOf(pending);
}
