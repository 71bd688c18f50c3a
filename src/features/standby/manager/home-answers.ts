import { errorCodeOf } from "../../../base/errors.ts";
import type { WaitGroup } from "../../../system/async/wait-group.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { homeNodeOf, ignoreOperational } from "./standby-call.ts";

/** Proves that a home was up after a held reply's writes. Its stored state may be a heartbeat timeout old. */
export class HomeAnswers {
  readonly #term: CommandCall;
  readonly #background: WaitGroup;
  readonly #onAnswer: () => void;
  /** By node ID: the ticket, or sequence number, of the newest reply from before the node's last answer. */
  readonly #tickets = new Map<string, number>();
  readonly #asked = new Set<string>();

  constructor(term: CommandCall, background: WaitGroup, onAnswer: () => void) {
    this.#term = term;
    this.#background = background;
    this.#onAnswer = onAnswer;
  }

  ticketOf(nodeId: string): number {
    return this.#tickets.get(nodeId) ?? 0;
  }

  /** Does not wait, so that a silent home delays no other volume. */
  ask(nodeId: string, ticket: number): void {
    if (this.ticketOf(nodeId) >= ticket || this.#asked.has(nodeId)) return;
    this.#asked.add(nodeId);
    const answered = this.#order(nodeId).finally(() => this.#asked.delete(nodeId));
    this.#background.start(
      answered.then(() => {
        this.#tickets.set(nodeId, ticket);
        this.#onAnswer();
      }, ignoreOperational),
    );
  }

  async #order(nodeId: string): Promise<void> {
    const call = this.#term;
    const node = homeNodeOf(call, { homeId: nodeId });
    await call.relay.call(node, { action: "space" }, call.signal).catch((error: unknown) => {
      // A refusal is an answer too.
      if (errorCodeOf(error) !== "failedPrecondition") throw error;
    });
  }
}
