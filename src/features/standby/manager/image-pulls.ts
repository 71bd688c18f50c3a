import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { shortened } from "../../../base/text.ts";
import { isWanted } from "../../../manager/orchestrator/task-order.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { MAX_TEXT_CHARS } from "../../../manager/volumes/core/standby-state.ts";
import { TaskState, type Node } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import type { WaitGroup } from "../../../system/async/wait-group.ts";
import { imagesOf } from "../../volumes/manager/move.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { isFailing } from "../core/sick-home.ts";
import { observe } from "./records.ts";
import type { StandbyCall } from "./standby-call.ts";

/** The cleanup of unused images may have removed them since. */
const PULL_AGAIN_MS = 3_600_000;
const RETRY_MS = 30_000;
const URGENT_RETRY_MS = 5_000;

/** Registry logins by image. */
type Images = Readonly<Record<string, string>>;

interface Pull {
  readonly key: string;
  /** Monotonic. Infinity while the pull runs. */
  dueMs: number;
}

/** Has each standby pull its images ahead of need, and again when its home fails. Records a failure. */
export class StandbyPulls {
  readonly #term: StandbyCall;
  readonly #background: WaitGroup;
  /** By record ID. */
  #pulls = new Map<string, Pull>();

  constructor(term: StandbyCall, background: WaitGroup) {
    this.#term = term;
    this.#background = background;
  }

  startDue(tx: ReadTx, groups: readonly StandbyGroup[]): void {
    const earlier = this.#pulls;
    const nowMs = this.#term.clock.monotonicMs();
    this.#pulls = new Map();
    for (const group of groups) {
      const { id = "", nodeId = "" } = group.record ?? {};
      const node = tx.nodes.get(nodeId);
      const last = earlier.get(id);
      if (!node || !isUp(node)) continue;
      const isUrgent = isFailing(tx.nodes.get(group.homeId));
      const key = JSON.stringify([isUrgent, imagesOf(group), neededImages(group)]);
      const isCurrent = last && (last.key === key ? nowMs < last.dueMs : last.dueMs === Infinity);
      const pull = isCurrent ? last : { key, dueMs: Infinity };
      this.#pulls.set(id, pull);
      if (!isCurrent) this.#background.start(this.#run(pull, group, node, isUrgent));
    }
  }

  async #run(pull: Pull, group: StandbyGroup, node: Node, isUrgent: boolean): Promise<void> {
    const { clock, log, update } = this.#term;
    const recorded = group.record?.pullError;
    let delayMs = isUrgent ? URGENT_RETRY_MS : RETRY_MS;
    try {
      const needed = neededImages(group);
      const pullError = await this.#pull(node, needed);
      if (pullError !== recorded) await update((tx) => observe(tx, group.record, { pullError }));
      const others = Object.entries(imagesOf(group)).filter(
        ([image]) => !Object.hasOwn(needed, image),
      );
      const reason = pullError || (await this.#pull(node, Object.fromEntries(others)));
      if (reason !== "" && reason !== recorded)
        log.warn("a standby cannot pull its images", { nodeId: node.id, reason });
      if (pullError === "") delayMs = PULL_AGAIN_MS;
    } catch (error) {
      if (!this.#term.signal.aborted) throw error;
    } finally {
      pull.dueMs = clock.monotonicMs() + delayMs;
    }
  }

  /** Returns the node's error, or "". Throws if the node does not answer. */
  async #pull(node: Node, images: Images): Promise<string> {
    const { relay, signal } = this.#term;
    try {
      if (Object.keys(images).length > 0)
        await relay.call(node, { action: "pull", images }, signal);
      return "";
    } catch (error) {
      if (errorCodeOf(error) !== "failedPrecondition") throw error;
      return shortened(messageOf(error), MAX_TEXT_CHARS);
    }
  }
}

/** Returns the images on which the replicas run or have run. */
function neededImages(group: StandbyGroup): Images {
  const logins = new Map(Object.entries(imagesOf(group)));
  return Object.fromEntries(
    group.uses.flatMap(({ service, task }) => {
      const { image = "", pullOptions } = task.spec.container ?? {};
      const isRunning = isWanted(task) && task.status.state === TaskState.RUNNING;
      const isMember = group.services.some(({ id }) => id === service.id);
      const isNeeded =
        isMember &&
        !!service.spec.replicated?.replicas &&
        (isRunning || (logins.has(image) && !!task.status.container));
      return isNeeded ? [[image, logins.get(image) ?? pullOptions?.registryAuth ?? ""]] : [];
    }),
  );
}
