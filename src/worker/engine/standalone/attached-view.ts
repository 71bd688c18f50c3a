import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { PROXY_NAME } from "../../../model/proxy/proxy-service.ts";
import { bareAddress, hardwareAddress, isIpv6 } from "../../overlay/addresses.ts";
import { ENGINE_RESOLVER } from "../../overlay/dns/dns-redirect.ts";
import { planBypass, type ResolverBypass } from "../../overlay/dns/resolver-bypass.ts";
import type { AttachedContainer } from "../engine-networks.ts";
import type { JsonView } from "../json-view.ts";
import { canonicalIp } from "../../../model/ip-address.ts";
import type { ReplicaInterface } from "../../overlay/balancing/replica-rules.ts";

const SERVICE_NAME_LABEL = "com.docker.swarm.service.name";

/** The engine's bridge network for an overlay. */
export interface OverlayBridge {
  readonly networkId: string;
  readonly engineId: string;
  /** From the network: newer engines omit them in the endpoints of an internal one. */
  readonly gateways: readonly string[];
}

/** Reads a container's inspection. */
export function attachedOf(
  json: JsonView,
  overlays: readonly OverlayBridge[],
): AttachedContainer | undefined {
  const pid = json.at("State", "Pid").number();
  const byEngineId = new Map(
    json
      .at("NetworkSettings", "Networks")
      .entries()
      .map(([network, endpoint]) => [endpoint.at("NetworkID").text(), { network, endpoint }]),
  );
  const places = overlays.flatMap(({ networkId, engineId }) => {
    const found = byEngineId.get(engineId);
    if (!found) return [];
    const { network, endpoint } = found;
    const replica = replicaOf(endpoint);
    const ipv4 = replica?.taskAddress ?? endpoint.at("IPAddress").text();
    const addresses = [ipv4, endpoint.at("GlobalIPv6Address").text()];
    const names = engineNames(json, network);
    const place = {
      networkId,
      addresses: addresses.filter((each) => each !== ""),
      names,
      ...(replica && { replica }),
    };
    const mac = endpoint.at("MacAddress").text();
    const isExpected = mac === "" || mac === hardwareAddress(place.addresses);
    return [isExpected ? place : { ...place, randomMac: mac }];
  });
  if (pid === 0 || places.length === 0) return undefined;
  const labelValues = json.at("Config", "Labels", LABELS.nameservers.key).text().split(",");
  const nameservers = labelValues.filter((each) => each !== "");
  const stack = json.at("Config", "Labels", STACK_LABEL).text();
  const container = {
    containerId: json.at("Id").text(),
    pid,
    places,
    nameservers,
    ...(stack !== "" && { stack }),
    ...(json.at("Config", "Labels", SERVICE_NAME_LABEL).text() === PROXY_NAME && { isProxy: true }),
  };
  if (json.at("Config", "Labels", LABELS.owner.key).exists)
    return { ...container, bypass: places.length === byEngineId.size ? bypassOf(json) : undefined };
  return { ...container, ...standaloneDns(json, overlays) };
}

function replicaOf(endpoint: JsonView): ReplicaInterface | undefined {
  const taskAddress = canonicalIp(endpoint.at("DriverOpts", LABELS.taskAddress.key).text());
  const address = endpoint.at("IPAddress").text();
  if (taskAddress === undefined || address === "") return undefined;
  return { address, prefixLength: endpoint.at("IPPrefixLen").number(), taskAddress };
}

/** Returns the names that the engine's resolver has for a container on one network. */
export function engineNames(json: JsonView, network: string): readonly string[] {
  const endpoint = json.at("NetworkSettings", "Networks", network);
  const aliases = ["Aliases", "DNSNames"].flatMap((field) => endpoint.at(field).items());
  const names = [json.at("Name").text().slice(1), ...aliases.map((each) => each.text())]
    .flatMap((name) => [name, `${name}.${network}`])
    .map((name) => name.toLowerCase());
  return [...new Set(names)];
}

function bypassOf(json: JsonView): ResolverBypass | undefined {
  const [nameserver] = json.at("HostConfig", "Dns").items();
  const addresses = json
    .at("NetworkSettings", "Networks")
    .entries()
    .map(([, each]) => `${each.at("IPAddress").text()}/${each.at("IPPrefixLen").number()}`);
  return nameserver && planBypass(nameserver.text(), addresses);
}

function standaloneDns(
  json: JsonView,
  overlays: readonly OverlayBridge[],
): Pick<AttachedContainer, "nameservers" | "localNetworks" | "links" | "resolver"> {
  // The default bridge has no DNS names.
  const endpoints = json
    .at("NetworkSettings", "Networks")
    .entries()
    .flatMap(([name, each]) => (name === "bridge" ? [] : each));
  const links = endpoints
    .flatMap((each) => each.at("Links").items())
    .map((link) => {
      const [name = "", alias = name] = link.text().toLowerCase().split(":");
      return { name, alias };
    });
  return {
    nameservers: json
      .at("HostConfig", "Dns")
      .items()
      .map((each) => each.text()),
    localNetworks: endpoints
      .map((each) => each.at("NetworkID").text())
      .filter((id) => !overlays.some(({ engineId }) => engineId === id)),
    links,
    resolver: overlayGateways(json, overlays).find((each) => each !== "" && !isIpv6(each)),
  };
}

/** Omits the nameservers that lead back to this node's DNS server. */
export function withoutLoops(
  nameservers: readonly string[],
  json: JsonView,
  overlays: readonly OverlayBridge[],
): readonly string[] {
  const loops = [ENGINE_RESOLVER, ...overlayGateways(json, overlays)];
  return nameservers.filter((each) => !loops.includes(bareAddress(each)));
}

function overlayGateways(json: JsonView, overlays: readonly OverlayBridge[]): readonly string[] {
  return json
    .at("NetworkSettings", "Networks")
    .entries()
    .flatMap(([, each]) =>
      overlays.filter(({ engineId }) => engineId === each.at("NetworkID").text()),
    )
    .flatMap(({ gateways }) => gateways.map(bareAddress));
}
