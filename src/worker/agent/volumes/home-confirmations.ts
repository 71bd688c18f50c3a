import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { acceptsAnyCopy, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { untilAborted, withDeadline } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Channel } from "../../../system/rpc.ts";
import { VolumesService } from "../../../wire/generated/services.ts";
import type { EngineVolume } from "../../engine/engine.ts";

/** The leader may wait for a standby that is reconnecting. */
const TIMEOUT_MS = 60_000;

/**
 * Asks the leader before each start on a volume that may have a standby. A disk that was restored from
 * an image looks intact to its own node, and so does the journal on it.
 */
export class HomeConfirmations {
  readonly #clock: Clock;
  #channel: Channel | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs during one session. */
  async use(channel: Channel, signal: AbortSignal): Promise<void> {
    this.#channel = channel;
    await untilAborted(signal);
    if (this.#channel === channel) this.#channel = undefined;
  }

  /** Every error is temporary, so that the task waits and uses no restart attempt. */
  async confirm(task: Task, volumes: readonly EngineVolume[], parent: AbortSignal): Promise<void> {
    const mayHaveStandby =
      LABELS.standby.isSet(task.serviceAnnotations.labels) || volumes.some((each) => each.poolId);
    if (!mayHaveStandby || acceptsAnyCopy(task)) return;
    const [channel, names] = [this.#channel, namedVolumesOf(task).map(({ name }) => name)];
    if (!channel)
      throw new OperationalError(
        "unavailable",
        "waiting for a leader to compare its volumes with their standby",
      );
    await withDeadline(this.#clock, TIMEOUT_MS, parent, (signal) =>
      channel.unary(VolumesService.ConfirmHome, { names, taskId: task.id }, { signal }),
    ).catch((error: unknown) => {
      // The manager runs an earlier release.
      if (errorCodeOf(error) === "unimplemented") return;
      throw new OperationalError("unavailable", messageOf(error), { cause: error });
    });
  }
}
