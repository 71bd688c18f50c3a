import { OperationalError, errorCodeOf } from "../../src/base/errors.ts";
import { NodeRole } from "../../src/model/generated/types.ts";
import type { Clock } from "../../src/system/clock.ts";
import {
  serve,
  type Authorization,
  type CallContext,
  type Codec,
  type Method,
  type MethodKind,
  type Route,
} from "../../src/system/rpc.ts";

const TEXT: Codec<string> = {
  encode: (text) => new TextEncoder().encode(text),
  decode: (bytes) => {
    const text = new TextDecoder().decode(bytes);
    if (text === "malformed") throw new OperationalError("invalidArgument", "Malformed text");
    return text;
  },
};

function method<Kind extends MethodKind>(
  name: string,
  kind: Kind,
  authorized: Authorization = [NodeRole.WORKER, NodeRole.MANAGER],
): Method<string, string, Kind> {
  return {
    path: `/skein.test.Conformance/${name}`,
    kind,
    request: TEXT,
    response: TEXT,
    authorized,
  };
}

export const ECHO = method("Echo", "unary");
export const HANG = method("Hang", "unary");
export const ANYONE = method("Anyone", "unary", "anyone");
export const MANAGERS = method("Managers", "unary", [NodeRole.MANAGER]);
export const UNKNOWN = method("Unknown", "unary");
export const COUNT = method("Count", "serverStream");
export const LISTEN = method("Listen", "serverStream");
export const JOIN = method("Join", "clientStream");

export const LARGE = "x".repeat(100_000);

/** Test routes that record their calls. */
export class RecordingServer {
  readonly calls: CallContext[] = [];
  /** Outcome of each JOIN stream, as seen by the handler. */
  readonly outcomes: string[] = [];
  receivedCount = 0;
  sentCount = 0;
  resumeReading: () => void = () => undefined;
  readonly #readingResumed = new Promise<void>((resolve) => (this.resumeReading = resolve));
  /** Set once the transport under test exists. */
  clock: Clock | undefined;

  readonly routes: readonly Route[] = [
    serve(ECHO, async (text, context) => {
      this.calls.push(context);
      if (text === "refuse") throw new OperationalError("failedPrecondition", "Not now: später");
      return `${text}!`;
    }),
    serve(HANG, async (text, context) => {
      this.calls.push(context);
      await this.clock!.sleep(3_600_000, context.signal);
      return text;
    }),
    serve(ANYONE, async (text) => text),
    serve(MANAGERS, async (text) => text),
    serve(COUNT, (text, context) => this.#count(Number(text), context)),
    serve(LISTEN, (text, context) => this.#listen(text, context)),
    serve(JOIN, (texts, context) => this.#join(texts, context)),
  ];

  async *#count(limit: number, context: CallContext): AsyncGenerator<string> {
    this.calls.push(context);
    for (; this.sentCount < limit; this.sentCount++)
      yield limit > 10 ? LARGE : String(this.sentCount);
    if (limit === 2) throw new OperationalError("aborted", "Two is enough");
  }

  async *#listen(text: string, context: CallContext): AsyncGenerator<string> {
    this.calls.push(context);
    yield text;
    await this.clock!.sleep(3_600_000, context.signal);
  }

  async #join(texts: AsyncIterable<string>, context: CallContext): Promise<string> {
    this.calls.push(context);
    const all: string[] = [];
    try {
      for await (const text of texts) {
        if (text === "wait") await this.#readingResumed;
        if (text === "enough") return all.join("");
        if (text === "refuse") throw new OperationalError("notFound", "No such thing");
        all.push(text);
        this.receivedCount++;
      }
      this.outcomes.push("finished");
      return all.join("");
    } catch (error) {
      this.outcomes.push(`${errorCodeOf(error)} ${String(context.signal.aborted)}`);
      throw error;
    }
  }
}
