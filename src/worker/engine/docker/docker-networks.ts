import { OperationalError, ignoreNotFound } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import { parseRequestedNetworks } from "../../../model/labels/requested-networks.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import { readEngineNameservers, readEngineSettings } from "../create/engine-nameservers.ts";
import { attachedOf, withoutLoops, type OverlayBridge } from "../standalone/attached-view.ts";
import { pathOf, type DockerHttp } from "./docker-http.ts";
import type {
  StandaloneContainer,
  AttachedContainer,
  EngineFirewall,
  EngineNetwork,
  EngineNetworks,
} from "../engine-networks.ts";
import { endpointsOf, overlaysOf, type Endpoints, type JoinedNetwork } from "./joined-networks.ts";
import type { JsonView } from "../json-view.ts";
import { DockerEndpoints, findContainer } from "../standalone/docker-endpoints.ts";
import { LocalNames } from "../standalone/local-names.ts";
import { deriveIpv6, derivedSubnetOf } from "../../../model/labels/derived-ipv6.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isProxy } from "../../../model/proxy/proxy-service.ts";
import { replicaAddressOf } from "../../../model/task/replica-address.ts";

const BRIDGE_NAME = "com.docker.network.bridge.name";
const BRIDGE_MTU = "com.docker.network.driver.mtu";
/**
 * Leaves the filtering of a bridge to the mesh's own rules. The engine's nftables backend has no
 * DOCKER-USER chain for exceptions. Set for both backends, because a network outlives a switch.
 */
const UNFILTERED = {
  "com.docker.network.bridge.gateway_mode_ipv4": "nat-unprotected",
  "com.docker.network.bridge.gateway_mode_ipv6": "nat-unprotected",
};
const UNFILTERED_API = "1.48";
/** Older engines ignore `EnableIPv4` and add an IPv4 subnet of their own. */
const IPV6_ONLY_API = "1.48";
/** Networks of every engine. They have neither DNS names nor overlay rules. */
const BUILT_IN = ["bridge", "host", "none"];
const MAX_CONCURRENT_INSPECTS = 8;

/**
 * Represents each overlay as a Docker bridge network, with this node's overlay address as the
 * gateway.
 */
export class DockerNetworks implements EngineNetworks {
  readonly endpoints: DockerEndpoints;
  readonly localNames: LocalNames;
  readonly #http: DockerHttp;
  readonly #owner: string;
  /** Overlays that the network sync maintains. It restores them after a prune. */
  readonly #maintained = new Set<string>();
  readonly #freedNames = new Set<string>();
  /** Read once per connection to the engine, which cannot reload this setting. */
  #engineNameservers: Promise<readonly string[]> | undefined;
  #firewall: { readonly settings: EngineFirewall | undefined } | undefined;

  constructor(http: DockerHttp, owner: string) {
    this.#http = http;
    this.#owner = owner;
    this.endpoints = new DockerEndpoints(http, this);
    this.localNames = new LocalNames(http);
  }

  async list(signal: AbortSignal): Promise<readonly EngineNetwork[]> {
    const ownNetworks = await this.#listOwn(signal);
    for (const json of ownNetworks)
      this.#maintained.add(json.at("Labels", LABELS.swarmNetwork.key).text());
    return ownNetworks.map((json) => ({
      networkId: json.at("Labels", LABELS.swarmNetwork.key).text(),
      name: json.at("Name").text(),
      bridge: json.at("Options", BRIDGE_NAME).text(),
      subnets: json
        .at("IPAM", "Config")
        .items()
        .map((each) => each.at("Subnet").text()),
      gateways: gatewaysOf(json),
      mtu: Number(json.at("Options", BRIDGE_MTU).text()),
      internal: json.at("Internal").isTrue(),
    }));
  }

  /** Maps swarm network ids to the engine's network ids. */
  async ids(signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    const overlays = await this.#overlays(signal);
    return new Map(overlays.map(({ networkId, engineId }) => [networkId, engineId]));
  }

  async create(
    network: EngineNetwork,
    signal: AbortSignal,
    { ingress } = { ingress: false },
  ): Promise<void> {
    if ((await this.ids(signal)).has(network.networkId)) return;
    const { name, networkId, subnets, gateways, bridge, mtu, internal } = network;
    const isIpv6Only = subnets.length > 0 && subnets.every(isIpv6);
    if (isIpv6Only && !(await this.#http.supports(IPV6_ONLY_API))) {
      throw new OperationalError(
        "unimplemented",
        `Network "${name}" has no IPv4: upgrade this node to Docker Engine 28 or newer`,
      );
    }
    const isUnfiltered = ingress && (await this.#http.supports(UNFILTERED_API));
    const body = {
      Name: name,
      // A second network with the same name would make lookups by name ambiguous.
      CheckDuplicate: true,
      Driver: "bridge",
      Internal: internal,
      ...(isIpv6Only && { EnableIPv4: false }),
      EnableIPv6: subnets.some((subnet) => subnet.includes(":")),
      IPAM: {
        Driver: "default",
        // The range contains only the gateway, so the engine cannot assign addresses. The managers
        // do that.
        Config: subnets.map((Subnet, at) => {
          const Gateway = gateways[at] ?? "";
          return { Subnet, Gateway, IPRange: `${Gateway}/${Gateway.includes(":") ? 128 : 32}` };
        }),
      },
      Options: {
        [BRIDGE_NAME]: bridge,
        [BRIDGE_MTU]: String(mtu),
        ...(isUnfiltered && UNFILTERED),
      },
      Labels: { [LABELS.swarmNetwork.key]: networkId, [LABELS.owner.key]: this.#owner },
    };
    await this.#removeAbandoned(name, signal);
    await this.#http.change({ method: "POST", path: "/networks/create", body }, signal);
    this.#maintained.add(networkId);
  }

  /**
   * A host that lost its state directory still has the networks of its former node id. Each name is
   * freed only once, so that two daemons on one engine do not keep taking it from each other.
   */
  async #removeAbandoned(name: string, signal: AbortSignal): Promise<void> {
    if (this.#freedNames.has(name)) return;
    const filters = JSON.stringify({ label: [LABELS.swarmNetwork.key] });
    const networks = await this.#http.call({ path: pathOf("/networks", { filters }) }, signal);
    const other = networks.items().find((each) => each.at("Name").text() === name);
    if (!other || other.at("Labels", LABELS.owner.key).text() === this.#owner) return;
    const path = `/networks/${other.at("Id").text()}`;
    const users = (await this.#http.call({ path }, signal)).at("Containers").entries();
    if (users.length > 0) {
      const names = users.map(([, endpoint]) => endpoint.at("Name").text()).join(" ");
      const text = `containers of another node ID still use network ${name}: run "docker stop ${names}" on this node`;
      throw new OperationalError("unavailable", text);
    }
    await this.#http.change({ method: "DELETE", path }, signal).catch(ignoreNotFound);
    this.#freedNames.add(name);
  }

  async remove(networkId: string, signal: AbortSignal): Promise<void> {
    this.#maintained.delete(networkId);
    const id = (await this.ids(signal)).get(networkId);
    if (id === undefined) return;
    await this.#http
      .change({ method: "DELETE", path: `/networks/${id}` }, signal)
      .catch(ignoreNotFound);
  }

  async disconnectAll(networkId: string, signal: AbortSignal): Promise<void> {
    const id = (await this.ids(signal)).get(networkId);
    if (id === undefined) return;
    const network = await this.#http.call({ path: `/networks/${id}` }, signal);
    for (const [, endpoint] of network.at("Containers").entries()) {
      // The name also identifies an endpoint whose container no longer exists.
      const body = { Container: endpoint.at("Name").text(), Force: true };
      await this.#http.change({ method: "POST", path: `/networks/${id}/disconnect`, body }, signal);
    }
  }

  async containers(signal: AbortSignal): Promise<readonly AttachedContainer[]> {
    const overlays = await this.#overlays(signal);
    if (overlays.length === 0) return [];
    const network = overlays.map(({ engineId }) => engineId);
    const filters = JSON.stringify({ network, status: ["running", "paused"] });
    const response = await this.#http.call(
      { path: pathOf("/containers/json", { filters }) },
      signal,
    );
    const pendingIds = response.items().map((each) => each.at("Id").text());
    const found: AttachedContainer[] = [];
    while (pendingIds.length > 0) {
      const batch = pendingIds
        .splice(0, MAX_CONCURRENT_INSPECTS)
        .map((id) => this.#inspect(id, overlays, signal));
      found.push(...(await Promise.all(batch)).flatMap((each) => each ?? []));
    }
    return found;
  }

  async container(
    containerId: string,
    signal: AbortSignal,
  ): Promise<AttachedContainer | undefined> {
    return this.#inspect(containerId, await this.#overlays(signal), signal);
  }

  /** Undefined if the engine's process is not visible. Read once per connection to the engine. */
  async firewall(signal: AbortSignal): Promise<EngineFirewall | undefined> {
    if (this.#firewall) return this.#firewall.settings;
    const info = await this.#http.call({ path: "/info" }, signal);
    const own = await readEngineSettings(() => Promise.resolve(info.at("DockerRootDir").text()));
    const usesNftables = info.at("FirewallBackend", "Driver").text().startsWith("nftables");
    const settings = usesNftables ? { usesIptables: false, masqueradesDefaultBridge: false } : own;
    this.#firewall = { settings };
    return settings;
  }

  async follow(onChange: (containerId: string) => void, signal: AbortSignal): Promise<void> {
    const filters = JSON.stringify({
      type: ["network", "container"],
      event: ["connect", "disconnect", "rename"],
    });
    this.#engineNameservers = undefined;
    this.#firewall = undefined;
    const events = await this.#http.stream({ path: pathOf("/events", { filters }) }, signal);
    this.localNames.invalidate();
    for await (const event of events) {
      if (event.at("Action").text() === "rename") {
        this.localNames.invalidate();
        continue;
      }
      if (BUILT_IN.includes(event.at("Actor", "Attributes", "name").text())) continue;
      this.localNames.invalidate(event.at("Actor", "ID").text());
      const containerId = event.at("Actor", "Attributes", "container").text();
      if (containerId !== "") onChange(containerId);
    }
  }

  async asking(signal: AbortSignal): Promise<readonly StandaloneContainer[]> {
    const filters = JSON.stringify({ label: [LABELS.network.key], status: ["running"] });
    const response = await this.#http.call(
      { path: pathOf("/containers/json", { filters }) },
      signal,
    );
    // A deployer can move a tag to an image with the label after `checkConfinedTask`.
    const allowed = response
      .items()
      .filter((each) => !each.at("Labels", LABELS.confined.key).exists);
    return allowed.map((each) => ({
      id: each.at("Id").text(),
      name: each.at("Names").items()[0]?.text().replace(/^\//, "") ?? "",
      networks: parseRequestedNetworks(each.at("Labels", LABELS.network.key).text()),
    }));
  }

  async followAsking(onChange: () => void, signal: AbortSignal): Promise<void> {
    const filters = JSON.stringify({
      type: ["container"],
      event: ["start"],
      label: [LABELS.network.key],
    });
    const events = await this.#http.stream({ path: pathOf("/events", { filters }) }, signal);
    for await (const event of events) if (event.at("Type").text() !== "") onChange();
  }

  /** Returns the task's overlays that exist on this node. Throws a temporary error for a pruned one. */
  async joinedBy(task: Task, signal: AbortSignal): Promise<readonly JoinedNetwork[]> {
    const overlays = overlaysOf(task);
    if (overlays.length === 0) return [];
    const ownNetworks = await this.#listOwn(signal);
    return overlays.flatMap(({ network, addresses, driverAttachmentOpts: options }) => {
      const networkId = network.id;
      const json = ownNetworks.find(
        (each) => each.at("Labels", LABELS.swarmNetwork.key).text() === networkId,
      );
      if (!json && this.#maintained.has(networkId)) {
        const name = network.spec.annotations.name;
        const text = `Network "${name}" was removed from this node's engine: waiting until it is restored`;
        throw new OperationalError("unavailable", text);
      }
      if (!json) return [];
      const gateways = gatewaysOf(json);
      const subnet = gateways.some(isIpv6) ? derivedSubnetOf(network.driverState) : undefined;
      const all = addresses.concat(deriveIpv6(subnet, addresses) ?? []);
      const replicaAddress = replicaAddressOf(task, networkId);
      const joined = {
        networkId,
        engineId: json.at("Id").text(),
        gateways,
        addresses: all,
        ...(replicaAddress !== undefined && { replicaAddress }),
        options,
      };
      // See `proxyRecoveryRules`.
      return network.spec.ingress && isProxy(task.serviceAnnotations)
        ? { ...joined, isGateway: true }
        : joined;
    });
  }

  /** Connects the container to each network that it is not connected to yet. */
  async join(
    containerId: string,
    joined: readonly JoinedNetwork[],
    signal: AbortSignal,
  ): Promise<void> {
    await this.connect(containerId, endpointsOf(joined), signal);
  }

  /** Adds the endpoints that the container does not have yet. */
  async connect(containerId: string, endpoints: Endpoints, signal: AbortSignal): Promise<void> {
    const json = await this.#http.call({ path: `/containers/${containerId}/json` }, signal);
    const networks = json.at("NetworkSettings", "Networks").entries();
    const connectedIds = new Set(
      networks.flatMap(([name, each]) => [name, each.at("NetworkID").text()]),
    );
    for (const [network, endpoint] of Object.entries(endpoints)) {
      if (connectedIds.has(network)) continue;
      const body = { Container: containerId, EndpointConfig: endpoint };
      const path = `/networks/${network}/connect`;
      await this.#http.change({ method: "POST", path, body }, signal);
    }
  }

  async #listOwn(signal: AbortSignal): Promise<readonly JsonView[]> {
    const label = [`${LABELS.owner.key}=${this.#owner}`, LABELS.swarmNetwork.key];
    const path = pathOf("/networks", { filters: JSON.stringify({ label }) });
    return (await this.#http.call({ path }, signal)).items();
  }

  async #overlays(signal: AbortSignal): Promise<readonly OverlayBridge[]> {
    return (await this.#listOwn(signal)).map((json) => ({
      networkId: json.at("Labels", LABELS.swarmNetwork.key).text(),
      engineId: json.at("Id").text(),
      gateways: gatewaysOf(json),
    }));
  }

  async #inspect(
    id: string,
    overlays: readonly OverlayBridge[],
    signal: AbortSignal,
  ): Promise<AttachedContainer | undefined> {
    const json = await findContainer(this.#http, id, signal);
    const container = json && attachedOf(json, overlays);
    if (json === undefined || container === undefined) return undefined;
    const hasLocalUplink = await this.#hasLocalUplink(json, overlays, signal);
    const own = withoutLoops(container.nameservers, json, overlays);
    const nameservers =
      own.length > 0 ? own : withoutLoops(await this.#defaultNameservers(signal), json, overlays);
    return { ...container, nameservers, ...(hasLocalUplink && { hasLocalUplink }) };
  }

  async #hasLocalUplink(
    container: JsonView,
    overlays: readonly OverlayBridge[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const overlayIds = new Set(overlays.map(({ engineId }) => engineId));
    for (const [, endpoint] of container.at("NetworkSettings", "Networks").entries()) {
      const id = endpoint.at("NetworkID").text();
      if (id === "" || overlayIds.has(id)) continue;
      const network = await this.#http
        .call({ path: `/networks/${id}` }, signal)
        .catch(ignoreNotFound);
      if (network?.at("Internal").isTrue() === false) return true;
    }
    return false;
  }

  #defaultNameservers(signal: AbortSignal): Promise<readonly string[]> {
    const dataRoot = async (): Promise<string> =>
      (await this.#http.call({ path: "/info" }, signal)).at("DockerRootDir").text();
    return (this.#engineNameservers ??= readEngineNameservers(dataRoot).catch((error: unknown) => {
      this.#engineNameservers = undefined;
      throw error;
    }));
  }
}

function gatewaysOf(json: JsonView): readonly string[] {
  return json
    .at("IPAM", "Config")
    .items()
    .map((each) => each.at("Gateway").text());
}
