import type { LogIndex } from "../core/messages.ts";
import type { JointChange, MembershipChange } from "../core/reconfiguration.ts";
import { OperationalError } from "../../base/errors.ts";

/** A local proposal and the promise that its caller awaits. */
export class Request {
  readonly data: Uint8Array;
  readonly local: unknown;
  /** Present when the entry changes the membership. */
  readonly change: MembershipChange | JointChange | undefined;
  /** Resolves with the entry's index once it is applied here. */
  readonly outcome: Promise<LogIndex>;
  /** Once true, the entry may be committed even if the request fails. */
  appended = false;
  #settle:
    | { readonly resolve: (index: LogIndex) => void; readonly reject: (error: unknown) => void }
    | undefined;
  /** Only slow requests listen to this signal, because a listener costs more than an entry. */
  readonly #signal: AbortSignal;
  #listener: (() => void) | undefined;

  constructor(
    data: Uint8Array,
    {
      local,
      change,
    }: { readonly local?: unknown; readonly change?: MembershipChange | JointChange },
    signal: AbortSignal,
  ) {
    this.data = data;
    this.local = local;
    this.change = change;
    this.outcome = new Promise((resolve, reject) => (this.#settle = { resolve, reject }));
    this.#signal = signal;
    if (signal.aborted) this.#cancel();
  }

  /** Cancels immediately if the signal has already aborted. */
  listenForAbort(): void {
    if (this.settled || this.#listener) return;
    if (this.#signal.aborted) {
      this.#cancel();
      return;
    }
    this.#listener = () => this.#cancel();
    this.#signal.addEventListener("abort", this.#listener, { once: true });
  }

  get settled(): boolean {
    return this.#settle === undefined;
  }

  resolve(index: LogIndex): void {
    this.#settle?.resolve(index);
    this.#end();
  }

  reject(error: unknown): void {
    this.#settle?.reject(error);
    this.#end();
  }

  #end(): void {
    this.#settle = undefined;
    if (this.#listener) this.#signal.removeEventListener("abort", this.#listener);
    this.#listener = undefined;
  }

  #cancel(): void {
    const outcome = this.appended
      ? "the outcome is unknown: it may still be committed"
      : "nothing was appended";
    this.reject(
      new OperationalError("cancelled", `Gave up waiting for a proposal: ${outcome}`, {
        cause: this.#signal.reason,
      }),
    );
  }
}
