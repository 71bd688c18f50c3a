import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import {
  aliasesOf,
  configuredAddresses,
  withReservation,
  withoutReservation,
} from "../../../model/labels/reservation.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import type {
  ContainerEndpoints,
  ContainerState,
  Endpoint,
} from "../../engine/standalone/container-endpoints.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import type { AgentNetworks } from "../agent-networks.ts";
import type { EndpointJournal } from "./endpoint-journal.ts";
import type { Reservation, ReservationRequest, Reservations } from "./reservations.ts";

export interface AttacherDeps {
  readonly engine: ContainerEndpoints;
  readonly networks: Pick<AgentNetworks, "serving" | "starting" | "started">;
  readonly journal: EndpointJournal;
  readonly clock: Clock;
}

/** Docker's limit for the same wait. */
const ATTACH_TIMEOUT_MS = 20_000;
const TIMEOUT_HINT =
  "check that a manager is reachable, this node is active, and the network has a free address";

/** Keeps a container's endpoints and reservations consistent. Calls for one container must not overlap. */
export class Attacher {
  readonly #deps: AttacherDeps;
  readonly #reservations: Reservations;

  constructor(deps: AttacherDeps, reservations: Reservations) {
    this.#deps = deps;
    this.#reservations = reservations;
  }

  /** Reserves addresses, waits for the network to be up, and gives them to the engine. */
  async attach(container: ContainerState, endpoint: Endpoint, signal: AbortSignal): Promise<void> {
    const reservation = await this.reserve(requestFor(container, endpoint), signal);
    await this.#untilServing(reservation, signal);
    await this.replace(
      container,
      endpoint.network,
      reservedEndpoint(endpoint, reservation),
      signal,
    );
  }

  /** The engine cannot update an endpoint, so this removes any that exists under either name. */
  async replace(
    { id, endpoints }: ContainerState,
    reference: string,
    next: Endpoint,
    signal: AbortSignal,
  ): Promise<void> {
    const { engine, journal } = this.#deps;
    const previous = endpoints.filter(
      ({ network }) => network === reference || network === next.network,
    );
    if (previous[0]) await journal.put(id, { previous: previous[0], network: next.network });
    for (const { network } of previous) await engine.disconnect(id, network, signal);
    await engine.connect(id, next, signal);
    await journal.remove(id);
  }

  /** Inspects a container, after restoring any endpoint whose replacement failed or was interrupted. */
  async recover(id: string, signal: AbortSignal): Promise<ContainerState | undefined> {
    const { engine, journal } = this.#deps;
    const container = await engine.inspect(id, signal);
    const entry = journal.entries.get(id);
    if (!entry) return container;
    const { previous, network } = entry;
    if (container?.networks.every((each) => each !== network && each !== previous.network)) {
      try {
        if (container.isRunning) await this.attach(container, previous, signal);
        else await engine.connect(id, previous, signal);
      } catch (error) {
        if (isRefusal(error)) await journal.remove(id);
        throw error;
      }
    }
    await journal.remove(id);
    return engine.inspect(id, signal);
  }

  /**
   * Releases unused reservations and replaces missing ones. A container that the engine stops when
   * it shuts down keeps its reservations, because the engine will start it without asking this node.
   */
  async reconcile(id: string, isStoppedByUser: boolean, signal: AbortSignal): Promise<void> {
    const { engine } = this.#deps;
    const container = await this.recover(id, signal);
    const isActive =
      container && (container.isRunning || (container.startsWithEngine && !isStoppedByUser));
    const endpoints = isActive ? container.endpoints : [];
    const before = this.#reservations.of(id);
    for (const each of before) {
      if (!endpoints.some(({ network }) => network === each.network))
        this.#reservations.discard(each);
    }
    if (container?.isRunning)
      for (const each of endpoints) await this.#repair(container, each, signal);
    const isReserved = this.#reservations.of(id).length > 0;
    if (container?.isRunning && (isReserved || before.length > 0))
      await engine.syncResolver(id, signal);
    if (!isReserved) engine.releaseResolver(id);
    await this.#reservations.flush(id, signal);
  }

  /** Handles a running container that was renamed, or started through the engine's own socket. */
  async #repair(container: ContainerState, endpoint: Endpoint, signal: AbortSignal): Promise<void> {
    const { engine, journal } = this.#deps;
    const request = requestFor(container, endpoint);
    const current = { ...request, addresses: configuredAddresses(endpoint.settings) };
    const wasReserved = this.#reservations
      .of(container.id)
      .some(({ network }) => network === endpoint.network);
    let reservation: Reservation;
    try {
      reservation = await this.reserve(current, signal).catch((error: unknown) => {
        if (!isRefusal(error)) throw error;
        return this.reserve(request, signal);
      });
    } catch (error) {
      if (!isRefusal(error)) throw error;
      // The address may belong to another container by now.
      await engine.disconnect(container.id, endpoint.network, signal);
      await engine.syncResolver(container.id, signal);
      throw error;
    }
    if (wasReserved && satisfies(reservation, current)) return;
    await journal.put(container.id, { previous: endpoint, network: endpoint.network });
    // This node's own address may have changed too, and only an unused bridge can be recreated.
    await engine.disconnect(container.id, endpoint.network, signal);
    try {
      await this.#untilServing(reservation, signal);
    } finally {
      await engine.connect(container.id, reservedEndpoint(endpoint, reservation), signal);
      await journal.remove(container.id);
    }
  }

  /** Reuses the existing reservation if it matches. */
  reserve(request: ReservationRequest, signal: AbortSignal): Promise<Reservation> {
    return this.#withTimeout(request, signal, async (inner) => {
      let reservation = this.#reservations
        .of(request.containerId)
        .find(({ network }) => network === request.network);
      // The manager may return the result of an earlier request whose response was lost.
      reservation ??= await this.#reservations.reserve(request, inner);
      if (satisfies(reservation, request)) return reservation;
      this.#reservations.discard(reservation);
      return this.#reservations.reserve(request, inner);
    });
  }

  #untilServing(reservation: Reservation, signal: AbortSignal): Promise<void> {
    return this.#withTimeout(reservation, signal, (inner) =>
      this.#deps.networks.serving(reservation.networkId, reservation.id, inner),
    );
  }

  async #withTimeout<T>(
    { network }: ReservationRequest,
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    try {
      return await withDeadline(this.#deps.clock, ATTACH_TIMEOUT_MS, signal, work);
    } catch (error) {
      if (!(error instanceof OperationalError)) throw error;
      const hint = error.code === "deadlineExceeded" ? `: ${TIMEOUT_HINT}` : "";
      // The text up to the hint is Docker's.
      const code = error.code.replace(/^./, (first) => first.toUpperCase());
      const text = `Could not attach to network ${network}: rpc error: code = ${code} desc = ${messageOf(error)}${hint}`;
      throw new OperationalError(error.code, text, { cause: error });
    }
  }
}

function requestFor(
  { id, name, hostname }: ContainerState,
  { network, settings }: Endpoint,
): ReservationRequest {
  const aliases = [...aliasesOf(settings), id.slice(0, 12), hostname || name].toSorted();
  return {
    containerId: id,
    network,
    names: [...new Set([name, ...aliases])],
    addresses: configuredAddresses(withoutReservation(settings)),
  };
}

function reservedEndpoint({ settings }: Endpoint, { network, addresses }: Reservation): Endpoint {
  return { network, settings: withReservation(settings, addresses) };
}

function satisfies({ names, addresses }: Reservation, request: ReservationRequest): boolean {
  return (
    names.join() === request.names.join() &&
    request.addresses.every((each) => addresses.includes(bareAddress(each)))
  );
}

function isRefusal(error: unknown): boolean {
  return ["alreadyExists", "invalidArgument", "notFound", "permissionDenied"].includes(
    errorCodeOf(error),
  );
}
