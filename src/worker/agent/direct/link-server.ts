import { OperationalError } from "../../../base/errors.ts";
import type { DirectFrame, DirectLink } from "../../../model/generated/types.ts";
import { Condition } from "../../../system/async/condition.ts";
import type { Clock } from "../../../system/clock.ts";
import { callerIdOf, serve, type CallContext, type Route } from "../../../system/rpc.ts";
import { DirectLinksService } from "../../../wire/generated/services.ts";
import type { LinkEnd } from "./link-end.ts";

/** The peer's call can overtake this node's own order. */
const ORDER_MS = 3_000;

type Direction = "push" | "pull";

/** Accepts the direct links of this node's orders. Its routes are served while the node is a manager. */
export class LinkServer {
  readonly #clock: Clock;
  /** Each key admits one call. */
  readonly #expected = new Map<string, LinkEnd>();
  readonly #changed = new Condition();

  readonly routes: readonly Route[] = [
    serve(DirectLinksService.Pull, ({ linkId }, context) => this.#pull(linkId, context)),
    serve(DirectLinksService.Push, async (messages, context) => {
      let end: LinkEnd | undefined;
      try {
        for await (const { linkId, frame } of messages) {
          end ??= await this.#claim("push", linkId, context);
          if (frame) await end.accept(frame, context.signal);
        }
        return {};
      } finally {
        end?.close();
      }
    }),
  ];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Admits the link's peer until the returned function is called. */
  expect({ id, peerId }: DirectLink, end: LinkEnd): () => void {
    const keys = [keyOf("push", peerId, id), keyOf("pull", peerId, id)];
    for (const key of keys) this.#expected.set(key, end);
    this.#changed.changed();
    return () => {
      for (const key of keys) this.#expected.delete(key);
    };
  }

  async *#pull(linkId: string, context: CallContext): AsyncGenerator<DirectFrame> {
    const end = await this.#claim("pull", linkId, context);
    try {
      yield* end.frames(context.signal);
    } finally {
      end.close();
    }
  }

  async #claim(direction: Direction, linkId: string, context: CallContext): Promise<LinkEnd> {
    const key = keyOf(direction, callerIdOf(context), linkId);
    const timeout = { clock: this.#clock, ms: ORDER_MS };
    await this.#changed.within(() => this.#expected.has(key), context.signal, timeout);
    const end = this.#expected.get(key);
    if (!end) throw new OperationalError("notFound", "The command has ended");
    this.#expected.delete(key);
    return end;
  }
}

function keyOf(direction: Direction, peerId: string, linkId: string): string {
  return `${direction} ${peerId} ${linkId}`;
}
