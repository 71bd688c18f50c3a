import { OperationalError, errorCodeOf, ignoreNotFound } from "../../../base/errors.ts";
import {
  TaskState,
  makeAttachNetworkRequest,
  makeDetachNetworkRequest,
  makeNetworkAttachmentConfig,
  type Task,
} from "../../../model/generated/types.ts";
import { isReservation } from "../../../model/labels/reservation.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { Condition } from "../../../system/async/condition.ts";
import { untilAborted, withDeadline } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import type { Channel } from "../../../system/rpc.ts";
import { ResourceAllocatorService } from "../../../wire/generated/services.ts";
import { isTemporary } from "../../engine/engine.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import type { TaskSet } from "../tasks/task-set.ts";

export interface ReservationRequest {
  readonly containerId: string;
  readonly network: string;
  /** DNS names. The first is the container's name. */
  readonly names: readonly string[];
  /** The managers choose the addresses of the families that are missing here. */
  readonly addresses: readonly string[];
}

export interface Reservation extends ReservationRequest {
  readonly id: string;
  readonly networkId: string;
}

export interface ReservationsDeps {
  readonly tasks: Pick<TaskSet, "tasks" | "onAssigned">;
  readonly clock: Clock;
  readonly rpcTimeoutMs: number;
}

const RETRY_MS = 200;
/** A delayed release can remove the reservation that the manager returned, before it is assigned. */
const REPEAT_MS = 2000;
/** The previous owner of a fixed address may have just exited, and not have released it yet. */
const ADDRESS_IN_USE_RETRIES = 10;

/** Requests and releases this node's reservations. The task journal is their only local record. */
export class Reservations {
  readonly #deps: ReservationsDeps;
  readonly #condition = new Condition();
  /** Container ids by reservation, for releases that no manager has confirmed. */
  readonly #releasing = new Map<string, string>();
  /** Released reservations that the assignments may still show as active. */
  readonly #released = new Set<string>();
  #channel: Channel | undefined;

  constructor(deps: ReservationsDeps, onAssigned: (containerId: string) => void) {
    this.#deps = deps;
    deps.tasks.onAssigned((task) => {
      if (!isReservation(task)) return;
      this.#condition.changed();
      onAssigned(task.spec.attachment?.containerId ?? "");
    });
  }

  /** Uses `channel` for calls to the managers until `signal` aborts. */
  async serve(channel: Channel, signal: AbortSignal): Promise<void> {
    this.#channel = channel;
    await untilAborted(signal);
    this.#channel = undefined;
  }

  /** Containers with a release in progress. */
  get releasing(): Iterable<string> {
    return this.#releasing.values();
  }

  all(): readonly Reservation[] {
    return this.#deps.tasks.tasks
      .filter(
        (task) => isActive(task) && !this.#released.has(task.id) && !this.#releasing.has(task.id),
      )
      .flatMap(reservationsIn);
  }

  of(containerId: string): readonly Reservation[] {
    return this.all().filter((each) => each.containerId === containerId);
  }

  /** Resolves once the reservation is assigned to this node. Retries while there is no leader. */
  async reserve(request: ReservationRequest, signal: AbortSignal): Promise<Reservation> {
    const { clock } = this.#deps;
    let id = await this.#request(request, signal);
    let repeatAtMs = clock.monotonicMs() + REPEAT_MS;
    try {
      for (;;) {
        signal.throwIfAborted();
        const reservation = this.all().find((each) => each.id === id);
        if (reservation) return reservation;
        const ms = repeatAtMs - clock.monotonicMs();
        if (ms > 0) {
          await this.#condition.wait(signal, { clock, ms });
        } else {
          id = (await this.#repeat(request, signal)) ?? id;
          repeatAtMs = clock.monotonicMs() + REPEAT_MS;
        }
      }
    } catch (error) {
      this.discard({ id, containerId: request.containerId });
      throw error;
    }
  }

  /** Stops using a reservation. `flush` then notifies the managers. */
  discard({ id, containerId }: Pick<Reservation, "id" | "containerId">): void {
    this.#releasing.set(id, containerId);
  }

  async flush(containerId: string, signal: AbortSignal): Promise<void> {
    for (const [attachmentId, owner] of this.#releasing) {
      if (owner !== containerId) continue;
      const request = makeDetachNetworkRequest({ attachmentId });
      await this.#call(signal, (channel, options) =>
        channel.unary(ResourceAllocatorService.DetachNetwork, request, options),
      ).catch(ignoreNotFound);
      const assigned = new Set(this.#deps.tasks.tasks.map(({ id }) => id));
      for (const id of this.#released) if (!assigned.has(id)) this.#released.delete(id);
      this.#released.add(attachmentId);
      this.#releasing.delete(attachmentId);
    }
  }

  /** Returns undefined if no manager responds, so that the caller checks its assignments again. */
  async #repeat(request: ReservationRequest, signal: AbortSignal): Promise<string | undefined> {
    try {
      return await withDeadline(this.#deps.clock, REPEAT_MS, signal, (deadline) =>
        this.#request(request, deadline),
      );
    } catch (error) {
      if (errorCodeOf(error) === "deadlineExceeded") return undefined;
      throw error;
    }
  }

  async #request(
    { containerId, network, names, addresses }: ReservationRequest,
    signal: AbortSignal,
  ): Promise<string> {
    const config = makeNetworkAttachmentConfig({
      target: network,
      aliases: names,
      addresses,
      driverAttachmentOpts: { [LABELS.reserved.key]: "true" },
    });
    const request = makeAttachNetworkRequest({ config, containerId });
    for (let conflicts = 0; ;) {
      try {
        // Otherwise the manager would return the discarded reservation again.
        await this.flush(containerId, signal);
        const { attachmentId } = await this.#call(signal, (channel, options) =>
          channel.unary(ResourceAllocatorService.AttachNetwork, request, options),
        );
        return attachmentId;
      } catch (error) {
        const mayBeFreed =
          errorCodeOf(error) === "alreadyExists" && conflicts++ < ADDRESS_IN_USE_RETRIES;
        if (!mayBeFreed && !isTemporary(error) && errorCodeOf(error) !== "cancelled") throw error;
      }
      await this.#deps.clock.sleep(RETRY_MS, signal);
      signal.throwIfAborted();
    }
  }

  async #call<T>(
    parent: AbortSignal,
    call: (channel: Channel, options: { signal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    const channel = this.#channel;
    if (!channel)
      throw new OperationalError("unavailable", "This node has no session with a manager");
    return withDeadline(this.#deps.clock, this.#deps.rpcTimeoutMs, parent, (signal) =>
      call(channel, { signal }),
    );
  }
}

function isActive(task: Task): boolean {
  return (
    isReservation(task) && task.desiredState <= TaskState.RUNNING && !isTerminal(task.status.state)
  );
}

function reservationsIn({ id, spec, networks }: Task): readonly Reservation[] {
  return networks.map(({ network, aliases, addresses }) => ({
    id,
    containerId: spec.attachment?.containerId ?? "",
    networkId: network.id,
    network: network.spec.annotations.name,
    names: aliases,
    addresses: addresses.map(bareAddress),
  }));
}
