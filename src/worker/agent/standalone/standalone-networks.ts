import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import { withoutReservation, type EndpointSettings } from "../../../model/labels/reservation.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import type { Log } from "../../../system/log.ts";
import type { Channel } from "../../../system/rpc.ts";
import { isTemporary } from "../../engine/engine.ts";
import type { ContainerState } from "../../engine/standalone/container-endpoints.ts";
import { Attacher, type AttacherDeps } from "./attacher.ts";
import { Reservations, type ReservationsDeps } from "./reservations.ts";

export type StandaloneDeps = AttacherDeps & ReservationsDeps & { readonly log: Log };

const RETRY_MS = 1_000;
/** Per container. Further requests fail with `resourceExhausted`. */
const MAX_WAITING = 64;
/** Containers without overlays must still start and stop after the agent has failed. */
const NEVER = new AbortController().signal;

/**
 * Connects standalone containers to overlays. API requests and engine events for one container run
 * in order. They continue if the client disconnects, so that no endpoint is left half replaced.
 */
export class StandaloneNetworks {
  readonly #deps: StandaloneDeps;
  readonly #reservations: Reservations;
  readonly #attacher: Attacher;
  readonly #queues = new Map<string, { readonly queue: SerialQueue; users: number }>();
  readonly #scheduled = new Set<string>();
  readonly #lifetime = new AbortController();
  readonly #signal = this.#lifetime.signal;

  constructor(deps: StandaloneDeps) {
    this.#deps = deps;
    this.#reservations = new Reservations(deps, (id) => this.#schedule(id));
    this.#attacher = new Attacher(deps, this.#reservations);
  }

  /** Follows the engine until `signal` aborts. Containers stay connected afterwards. */
  async run(signal: AbortSignal): Promise<void> {
    const { engine, clock, log } = this.#deps;
    const onChange = (id: string, isStart: boolean): void => {
      if (isStart || this.#reservations.of(id).length > 0) this.#schedule(id);
    };
    const follow = (inner: AbortSignal): Promise<void> =>
      engine.follow(() => this.#scheduleAll(), onChange, inner);
    while (!signal.aborted) {
      await runConcurrently(signal, [follow]).catch((error: unknown) =>
        log.debug("cannot watch standalone containers", { reason: messageOf(error) }),
      );
      await clock.sleep(RETRY_MS, signal);
    }
    this.#lifetime.abort(new OperationalError("unavailable", "This node's agent has stopped"));
    engine.close();
  }

  /** Runs for the duration of a session. */
  serve(channel: Channel, signal: AbortSignal): Promise<void> {
    return this.#reservations.serve(channel, signal);
  }

  /** Attaches the container to its overlays, then calls `start`, which may also be a restart. */
  async start<T>(reference: string, start: () => Promise<T>): Promise<T> {
    const { networks } = this.#deps;
    const found = await this.#find(reference);
    if (!found?.endpoints.length) return start();
    return this.#change(found, async (container) => {
      if (!container.isRunning) await this.#prepare(container);
      const addresses = this.#reservations.of(container.id).map((each) => each.addresses);
      const finish = await networks.starting(addresses, this.#signal);
      try {
        const result = await start();
        await networks.started(container.id, this.#signal);
        return result;
      } finally {
        await finish?.();
      }
    });
  }

  /** Calls `stop`, which may also be a removal, then releases the container's addresses. */
  async stop<T>(reference: string, stop: () => Promise<T>): Promise<T> {
    if (this.#reservations.all().length === 0) return stop();
    const found = await this.#deps.engine.inspect(reference, NEVER);
    const result = await stop();
    if (found?.endpoints.length)
      await this.#inOrder(found.id, () => this.#reconcile(found.id, true));
    return result;
  }

  async connect(reference: string, network: string, settings: EndpointSettings): Promise<void> {
    const endpoint = { network, settings: withoutReservation(settings) };
    const found = (await this.#find(reference)) ?? refuseMissing(reference);
    const { MacAddress: mac } = settings;
    if (typeof mac === "string" && mac !== "")
      this.#deps.log.warn("MacAddress is ignored on overlays", { containerId: found.id, network });
    await this.#change(found, async (container) => {
      if (!container.isRunning)
        return this.#attacher.replace(container, network, endpoint, this.#signal);
      if (container.networks.includes(network)) {
        // The text is Docker's.
        throw new OperationalError(
          "alreadyExists",
          `${container.name} is already attached to network ${network}`,
        );
      }
      await this.#attacher.attach(container, endpoint, this.#signal);
      await this.#deps.networks.started(container.id, this.#signal);
    });
  }

  /** Returns false if the container has no overlay endpoint under any of the network's `references`. */
  async disconnect(reference: string, references: readonly string[]): Promise<boolean> {
    const { engine, networks } = this.#deps;
    const found = await this.#find(reference);
    const endpoint = found?.endpoints.find(({ network }) => references.includes(network));
    if (!found || !endpoint) return false;
    await this.#change(found, async ({ id }) => {
      await engine.disconnect(id, endpoint.network, this.#signal);
      await networks.started(id, this.#signal);
    });
    return true;
  }

  /** A worker cannot list networks, so it reads the name from a short-lived reservation. */
  networkName(id: string): Promise<string | undefined> {
    const containerId = `lookup-${id}`;
    const request = { containerId, network: id, names: [], addresses: [] };
    return this.#inOrder(containerId, async () => {
      try {
        return (await this.#attacher.reserve(request, this.#signal)).network;
      } catch (error) {
        if (errorCodeOf(error) === "notFound") return undefined;
        throw error;
      } finally {
        await this.#reconcile(containerId, true);
      }
    });
  }

  /** Releases the addresses of stopped containers now, so that the network can be removed. */
  async releaseUnused(networkId: string): Promise<void> {
    const users = this.#reservations.all().filter((each) => each.networkId === networkId);
    const ids = new Set([
      ...users.map(({ containerId }) => containerId),
      ...this.#reservations.releasing,
    ]);
    await Promise.all([...ids].map((id) => this.#inOrder(id, () => this.#reconcile(id, true))));
  }

  async #prepare(container: ContainerState): Promise<void> {
    const { engine } = this.#deps;
    try {
      for (const each of container.endpoints)
        await this.#attacher.attach(container, each, this.#signal);
      await engine.syncResolver(container.id, this.#signal);
    } catch (error) {
      // The engine does this after a failed start, and `docker run --rm` waits for it.
      if (container.autoRemove)
        await Promise.allSettled([engine.remove(container.id, this.#signal)]);
      throw error;
    }
  }

  #change<T>({ id }: ContainerState, work: (container: ContainerState) => Promise<T>): Promise<T> {
    return this.#inOrder(id, async () => {
      try {
        return await work((await this.#attacher.recover(id, this.#signal)) ?? refuseMissing(id));
      } finally {
        await this.#reconcile(id, true);
      }
    });
  }

  /** Waits for any replacement in progress, during which the engine shows one endpoint too few. */
  async #find(reference: string): Promise<ContainerState | undefined> {
    const { engine, journal } = this.#deps;
    const found = await engine.inspect(reference, NEVER);
    if (!found || !(journal.entries.has(found.id) || this.#queues.has(found.id))) return found;
    return this.#inOrder(found.id, () => this.#attacher.recover(found.id, this.#signal));
  }

  #scheduleAll(): void {
    for (const id of this.#deps.journal.entries.keys()) this.#schedule(id);
    for (const { containerId } of this.#reservations.all()) this.#schedule(containerId);
  }

  #schedule(id: string): void {
    if (this.#scheduled.has(id) || this.#signal.aborted) return;
    this.#scheduled.add(id);
    this.#inOrder(id, () => {
      this.#scheduled.delete(id);
      return this.#reconcile(id, false);
    }).catch(() => this.#scheduled.delete(id)); // The queue is full, and each entry reconciles.
  }

  /** Never throws: a failure is retried in the background. */
  async #reconcile(containerId: string, isStoppedByUser: boolean): Promise<void> {
    const { clock, log } = this.#deps;
    try {
      await this.#attacher.reconcile(containerId, isStoppedByUser, this.#signal);
    } catch (error) {
      if (this.#signal.aborted) return;
      const level = isTemporary(error) ? "debug" : "warn";
      log[level]("cannot sync a container's networks, retrying", {
        containerId,
        reason: messageOf(error),
      });
      void clock.sleep(RETRY_MS, this.#signal).then(() => this.#schedule(containerId));
    }
  }

  async #inOrder<T>(id: string, work: () => Promise<T>): Promise<T> {
    const entry = this.#queues.get(id) ?? { queue: new SerialQueue(MAX_WAITING), users: 0 };
    this.#queues.set(id, entry);
    entry.users++;
    try {
      return await entry.queue.run(work);
    } finally {
      if (--entry.users === 0) this.#queues.delete(id);
    }
  }
}

function refuseMissing(reference: string): never {
  throw new OperationalError("notFound", `No such container: ${reference}`);
}
