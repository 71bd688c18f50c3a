import { errorCodeOf, messageOf } from "../../base/errors.ts";
import {
  makePullResult,
  makeSyncPullsRequest,
  type AssignmentsMessage,
  type ImagePull,
  type PullResult,
} from "../../model/generated/types.ts";
import { earlyPullOf } from "../../model/labels/early-pull.ts";
import { untilAborted, withDeadline } from "../../system/async/deadline.ts";
import { retry, stepRetryMs } from "../../system/async/retry.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { AgentsService } from "../../wire/generated/services.ts";
import { isTemporary, type Engine } from "../engine/engine.ts";

export interface EarlyPullsDeps extends Pick<Context, "clock" | "log"> {
  readonly engine: Engine;
  readonly rpcTimeoutMs: number;
}

interface Pull {
  readonly controller: AbortController;
  /** Set when the pull has ended. Empty on success. */
  error?: string;
}

/**
 * Pulls the images that updates will need on this node. Pulls continue between sessions. Nothing is
 * stored: after a restart, the leader lists them again.
 */
export class EarlyPulls {
  readonly #deps: EarlyPullsDeps;
  readonly #wake = new Wake();
  readonly #running = new WaitGroup();
  /** By `keyOf`, so that a download continues when only the rest of the spec changes. */
  readonly #pulls = new Map<string, Pull>();
  #wanted: readonly ImagePull[] = [];

  constructor(deps: EarlyPullsDeps) {
    this.#deps = deps;
  }

  /** A pull starts or is cancelled with a change of one of this node's tasks. */
  onAssignments({ changes }: AssignmentsMessage): void {
    const isRequested = changes.some(
      ({ assignment }) => assignment?.task && earlyPullOf(assignment.task)?.state === "pulling",
    );
    if (isRequested || this.#pulls.size > 0) this.#wake.set();
  }

  /** Cancels all pulls when `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await untilAborted(signal);
    this.#replace([]);
    await this.#running.settled();
  }

  /** Exchanges results and pulls with the leader for the duration of one session. */
  async sync(channel: Channel, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    const backoff = (error: unknown, failureCount: number): number => {
      const retryInMs = stepRetryMs(failureCount);
      log.info("cannot read the images to pull", { reason: messageOf(error), retryInMs });
      return retryInMs;
    };
    while (!signal.aborted) {
      await this.#wake.wait(signal);
      // `backoff` never gives up, so only an abort rejects.
      const pulls = await retry({ clock, signal, backoff }, () =>
        this.#exchange(channel, signal),
      ).catch(() => []);
      if (!signal.aborted) this.#replace(pulls);
    }
  }

  async #exchange(channel: Channel, signal: AbortSignal): Promise<readonly ImagePull[]> {
    signal.throwIfAborted();
    const request = makeSyncPullsRequest({ results: this.#results() });
    try {
      const { clock, rpcTimeoutMs } = this.#deps;
      const { pulls } = await withDeadline(clock, rpcTimeoutMs, signal, (deadline) =>
        channel.unary(AgentsService.SyncPulls, request, { signal: deadline }),
      );
      return pulls;
    } catch (error) {
      if (errorCodeOf(error) === "unimplemented") return []; // An older manager.
      throw error;
    }
  }

  #results(): readonly PullResult[] {
    return this.#wanted.flatMap((spec) => {
      const error = this.#pulls.get(keyOf(spec))?.error;
      return error === undefined ? [] : makePullResult({ id: spec.id, error });
    });
  }

  #replace(wanted: readonly ImagePull[]): void {
    this.#wanted = wanted;
    const specs = new Map(wanted.map((spec) => [keyOf(spec), spec]));
    for (const [key, { controller }] of this.#pulls) {
      if (specs.has(key)) continue;
      controller.abort();
      this.#pulls.delete(key);
    }
    for (const [key, spec] of specs) if (!this.#pulls.has(key)) this.#start(key, spec);
    if (this.#results().length > 0) this.#wake.set();
  }

  #start(key: string, spec: ImagePull): void {
    const pull: Pull = { controller: new AbortController() };
    const finish = (error: string): void => {
      pull.error = error;
      this.#wake.set();
    };
    this.#pulls.set(key, pull);
    this.#running.start(this.#pull(spec, pull.controller.signal).then(finish));
  }

  /** Returns the error's text, or "" on success. Retries while the engine is unreachable. */
  async #pull(spec: ImagePull, signal: AbortSignal): Promise<string> {
    const { image } = spec;
    const { engine, clock, log } = this.#deps;
    const backoff = (error: unknown, failureCount: number): number | undefined =>
      isTemporary(error) ? stepRetryMs(failureCount) : undefined;
    log.info("pulling image for an update", { image });
    try {
      await retry({ clock, signal, backoff }, async () => engine.pull?.(spec, signal));
      return "";
    } catch (error) {
      if (!signal.aborted) log.warn("cannot pull image", { image, error });
      return messageOf(error);
    }
  }
}

function keyOf({ image, registryAuth }: ImagePull): string {
  return `${image} ${registryAuth}`;
}
