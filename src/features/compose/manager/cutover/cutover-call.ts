import { must } from "../../../../base/assert.ts";
import { OperationalError } from "../../../../base/errors.ts";
import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import { precondition } from "../../../../manager/validation/refuse.ts";
import type { OrderName } from "../../../../model/task/order-table.ts";
import type { VolumeCommands } from "../../../volumes/manager/volume-commands.ts";
import { statedCaller } from "../../../../model/access/caller.ts";
import type { Cutover, Conversion } from "../../../../model/generated/types.ts";
import type { Clock } from "../../../../system/clock.ts";
import type { Channel, ServerStreamMethod, UnaryMethod } from "../../../../system/rpc.ts";
import { deployerMethod } from "../../../../wire/deployer-methods.ts";
import { putCutover } from "./begin.ts";

export interface CutoverDeps extends Pick<LeaderDeps, "store" | "clock" | "entropy" | "log"> {
  readonly volumes: Pick<VolumeCommands, "relay">;
  /** The leader's own calls. */
  readonly channel: () => Channel;
}

/** One leader's work on a cutover. It makes the calls of a client, with the rights and the lock of the command. */
export class CutoverCall {
  readonly store: CutoverDeps["store"];
  readonly clock: Clock;
  readonly entropy: CutoverDeps["entropy"];
  readonly signal: AbortSignal;
  /** Of the current step. Too frequent for the store. */
  progress = { copiedBytes: 0, totalBytes: 0 };
  /** The calls that wait between their two passes, by directory. They end with this leader's work. */
  readonly conversions = new Map<string, Promise<Conversion>>();
  readonly #channel: Channel;
  readonly #volumes: CutoverDeps["volumes"];
  #cutover: Cutover;

  constructor(
    { store, clock, entropy, channel, volumes }: CutoverDeps,
    cutover: Cutover,
    signal: AbortSignal,
  ) {
    this.store = store;
    this.clock = clock;
    this.entropy = entropy;
    this.#volumes = volumes;
    this.signal = signal;
    this.#channel = channel();
    this.#cutover = cutover;
  }

  get cutover(): Cutover {
    return this.#cutover;
  }

  async save(change: Partial<Cutover>): Promise<void> {
    this.signal.throwIfAborted();
    this.#cutover = { ...this.#cutover, ...change };
    await this.store.update((tx) => putCutover(tx, this.#cutover, this.clock.wallMs()));
  }

  unary<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const { caller: metadata } = this.#cutover;
    const own = statedCaller(metadata)?.stacks
      ? must(deployerMethod(method), "it is listed")
      : method;
    return this.#channel.unary(own, request, { metadata, signal: this.signal });
  }

  /** Returns the last report. Only an admin's cutover has such steps. */
  async follow<Request, Report extends CutoverCall["progress"]>(
    method: ServerStreamMethod<Request, Report>,
    request: Request,
    onReport?: (report: Report) => void,
  ): Promise<Report> {
    const options = { metadata: this.#cutover.caller, signal: this.signal };
    let last: Report | undefined;
    for await (last of this.#channel.serverStream(method, request, options)) {
      this.progress = { copiedBytes: last.copiedBytes, totalBytes: last.totalBytes };
      onReport?.(last);
    }
    this.signal.throwIfAborted();
    return must(last, "a call ends with its result");
  }

  /** Sends an order to the adoption's node, and returns the paths that it reports. */
  async orderCompose(
    action: Extract<OrderName, `${string}-compose`>,
    volumes: readonly string[] = [],
  ): Promise<readonly string[]> {
    const { name, adoption } = this.#cutover;
    const node =
      this.store.view((tx) => tx.nodes.get(adoption?.nodeId ?? "")) ??
      precondition("its node has left");
    const order = { action, names: [name, ...volumes], adoption };
    const paths: string[] = [];
    for await (const { facts } of this.#volumes.relay.stream(node, order, this.signal))
      if (facts && paths.length < (adoption?.containers.length ?? 0)) paths.push(facts.keptAs);
    this.signal.throwIfAborted();
    return paths;
  }

  /** Returns the text of a failure that is not the end of this leader's work. */
  failureOf(error: unknown): string {
    this.signal.throwIfAborted();
    if (!(error instanceof OperationalError)) throw error;
    return error.message;
  }
}
