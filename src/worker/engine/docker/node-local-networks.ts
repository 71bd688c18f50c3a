import { OperationalError, errorCodeOf, messageOf } from "../../../base/errors.ts";
import { omitUndefined } from "../../../base/object/omit-undefined.ts";
import type { NetworkAttachment, NetworkSpec, Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import type { JsonView } from "../json-view.ts";
import { pathOf, type DockerHttp } from "./docker-http.ts";
import { networkName, nodeLocalOf } from "./joined-networks.ts";
import { omitZero } from "./omit-empty.ts";
import { hostBridgeOf } from "../../../model/host-bridge.ts";

/** Returns the networks to release after the removal of a container with these labels. */
export function createdNetworksOf(labels: JsonView): readonly string[] {
  return labels
    .entries()
    .flatMap(([key]) =>
      key.startsWith(LABELS.createdNetwork.key) ? key.slice(LABELS.createdNetwork.key.length) : [],
    );
}

/**
 * Swarm networks with a driver such as macvlan, ipvlan or bridge. Each node has its own engine network
 * of the same name, from its first container to its last. One that stands for a host's own bridge is never created or removed.
 */
export class NodeLocalNetworks {
  readonly #http: DockerHttp;
  readonly #queue = new SerialQueue();
  /** Network names of each container that is being created. */
  readonly #pending = new Set<readonly string[]>();
  readonly #created = new Set<string>();

  constructor(http: DockerHttp) {
    this.#http = http;
  }

  /** Creates the task's networks, then calls `createContainer` with labels for the container. */
  async use(
    task: Task,
    signal: AbortSignal,
    createContainer: (labels: Record<string, string>) => Promise<void>,
  ): Promise<void> {
    const attachments = nodeLocalOf(task);
    const names = attachments.map(networkName);
    const created = (): string[] => names.filter((name) => this.#created.has(name));
    this.#pending.add(names);
    try {
      for (const each of attachments) await this.#queue.run(() => this.#ensure(each, signal));
      await createContainer(
        Object.fromEntries(created().map((name) => [LABELS.createdNetwork.key + name, ""])),
      );
      this.#pending.delete(names);
    } catch (error) {
      this.#pending.delete(names);
      // Clean up after an abort too, and report the first error.
      await this.release(created(), new AbortController().signal).catch(() => undefined);
      throw error;
    }
  }

  /** Removes those of the networks that no container uses. */
  async release(names: readonly string[], signal: AbortSignal): Promise<void> {
    for (const name of names) await this.#queue.run(() => this.#removeUnused(name, signal));
  }

  async #ensure(attachment: NetworkAttachment, signal: AbortSignal): Promise<void> {
    const name = networkName(attachment);
    const spec = attachment.network.spec;
    const existing = await this.#find(name, signal);
    if (hostBridgeOf(spec.annotations.labels)) {
      if (existing) return;
      const text = `The bridge "${name}" no longer exists on this node: start the Compose project that creates it, or run "docker network create ${name}"`;
      throw new OperationalError("failedPrecondition", text);
    }
    if (existing) {
      refuseConflict(name, spec, existing);
      if (await this.#isLabelled(name, signal)) this.#created.add(name);
      return;
    }
    const body = { Name: name, CheckDuplicate: true, ...settingsOf(spec) };
    try {
      this.#created.add(name); // The engine completes the request even if `signal` aborts.
      await this.#http.change({ method: "POST", path: "/networks/create", body }, signal);
    } catch (error) {
      signal.throwIfAborted();
      this.#created.delete(name);
      const text = `Cannot create network "${name}" on this node: ${messageOf(error)}`;
      throw new OperationalError(errorCodeOf(error), text, { cause: error });
    }
  }

  async #removeUnused(name: string, signal: AbortSignal): Promise<void> {
    this.#created.add(name);
    if ([...this.#pending].some((names) => names.includes(name))) return;
    if (await this.#isLabelled(name, signal)) return;
    const id = (await this.#find(name, signal))?.at("Id").text();
    try {
      if (id !== undefined)
        await this.#http.change({ method: "DELETE", path: `/networks/${id}` }, signal);
      this.#created.delete(name);
    } catch (error) {
      // The engine refuses while a standalone container is connected.
      if (!["notFound", "permissionDenied"].includes(errorCodeOf(error))) throw error;
    }
  }

  /** Uses the list, because an inspect would also match the name as an id prefix. */
  async #find(name: string, signal: AbortSignal): Promise<JsonView | undefined> {
    const networks = await this.#http.call({ path: "/networks" }, signal);
    return networks.items().find((each) => each.at("Name").text() === name);
  }

  async #isLabelled(name: string, signal: AbortSignal): Promise<boolean> {
    const filters = JSON.stringify({ label: [LABELS.createdNetwork.key + name] });
    const path = pathOf("/containers/json", { all: "true", filters });
    return (await this.#http.call({ path }, signal)).items().length > 0;
  }
}

function refuseConflict(name: string, spec: NetworkSpec, existing: JsonView): void {
  const hasSameDriver = existing.at("Driver").text() === spec.driverConfig?.name;
  if (hasSameDriver && existing.at("ConfigFrom", "Network").text() === (spec.network ?? "")) return;
  throw new OperationalError(
    "failedPrecondition",
    `Cannot create network "${name}" on this node: the engine has a different network with that name; remove it`,
  );
}

function settingsOf(spec: NetworkSpec): Readonly<Record<string, unknown>> {
  const { driverConfig, ipam, internal, network: configFrom = "" } = spec;
  const common = { Driver: driverConfig?.name, Internal: internal };
  if (configFrom !== "") return { ...common, ConfigFrom: { Network: configFrom } };
  return omitUndefined({
    ...common,
    Options: driverConfig?.options,
    Labels: spec.annotations.labels,
    EnableIPv6: spec.ipv6Enabled,
    IPAM: ipam && {
      Driver: omitZero(ipam.driver?.name) ?? "default",
      Options: ipam.driver?.options ?? {},
      Config: ipam.configs.map(({ subnet, range, gateway, reserved }) => ({
        Subnet: subnet,
        IPRange: range,
        Gateway: gateway,
        AuxiliaryAddresses: reserved,
      })),
    },
  });
}
