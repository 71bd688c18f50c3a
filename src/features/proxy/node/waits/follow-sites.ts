import { messageOf, OperationalError } from "../../../../base/errors.ts";
import type { Channel } from "../../../../system/rpc.ts";
import type { Context } from "../../../../system/context.ts";
import { ProxyService } from "../../../../wire/generated/services.ts";
import { WAIT_LIMIT_MS } from "../../core/waits/protocol.ts";
import { WaitingRoom } from "./waiting-room.ts";
import { backoffMs, type Backoff } from "../../../../base/backoff.ts";

/** A new leader serves the call within a moment. One of an earlier release, or without the proxy, never does. */
const RETRIES: Backoff = { firstMs: 50, maxMs: 10_000 };

/** Keeps a waiting room up to date, across sessions. */
export class SiteFollower {
  readonly room: WaitingRoom;
  readonly #deps: Pick<Context, "clock" | "log">;
  #cancelExpiry: (() => void) | undefined;

  constructor(deps: Pick<Context, "clock" | "log">) {
    this.#deps = deps;
    this.room = new WaitingRoom(deps.clock);
  }

  /** Runs during one session. */
  async follow(channel: Channel, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        for await (const states of channel.serverStream(ProxyService.WatchSites, {}, { signal })) {
          failures = 1;
          this.close();
          this.room.update(channel, states);
        }
      } catch (error) {
        if (!(error instanceof OperationalError) && !signal.aborted) throw error;
        log.debug("no news of the sites", { reason: messageOf(error) });
      } finally {
        this.#loseLeader();
      }
      await clock.sleep(backoffMs(RETRIES, failures), signal);
    }
  }

  close(): void {
    this.#cancelExpiry?.();
    this.#cancelExpiry = undefined;
  }

  #loseLeader(): void {
    this.room.loseLeader();
    if (this.room.awayIds.size === 0) return;
    this.#cancelExpiry ??= this.#deps.clock.after(WAIT_LIMIT_MS, () => this.room.forget());
  }
}
