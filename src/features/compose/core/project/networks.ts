import { cut } from "../../../../cli/notation/key-value.ts";
import type { ComposeNetwork } from "../fields/read-resources.ts";
import { keyAt } from "../fields/read.ts";
import type { Reservations } from "./fixed-addresses.ts";
import type { ProjectModel, ProjectService } from "./project-service.ts";
import type { Translation, TranslationContext } from "./translation.ts";
import type { Report } from "../report.ts";

/** Keys of the networks that stand for a `network_mode`. Compose allows no colon in a key. */
const HOST_NETWORK = "mode:host";
const isolatedNetwork = (service: string): string => `mode:none:${service}`;

export const translateNetworkMode: Translation = (service, { name, path, report }) => {
  const { network_mode: mode } = service;
  if (mode === undefined) return service;
  const at = keyAt(service, "network_mode");
  const refuse = (message: string): ProjectService => {
    report.undeployable(at, `${path}.network_mode`, message);
    return service;
  };
  if (service.networks?.size) return refuse("cannot be set with networks: remove one of them");
  const attachedTo = (network: string): ProjectService => ({
    ...service,
    networks: new Map([[network, { at }]]),
  });
  if (mode === "bridge" || mode === "default") return attachedTo("default");
  // As in Docker, neither mode publishes ports.
  if (mode === "host") return { ...attachedTo(HOST_NETWORK), ports: [] };
  if (mode === "none") return { ...attachedTo(isolatedNetwork(name)), ports: [] };
  return refuse(
    /^(?:service|container):/.test(mode)
      ? "is not supported, because the two containers may run on different nodes: " +
          "put both on one network and connect by service name, or run both programs in one container"
      : "must be host, none or bridge: list other networks under networks",
  );
};

/** Adds the names under which Compose's containers are reachable: their own, and those of links. */
export const translateAliases: Translation = (service, context) => {
  const { project, name, model } = context;
  checkLinks(service, context);
  const networks = [...(service.networks ?? [])].map(([network, use]) => {
    if (!model.services.get(name)?.networks?.has(network)) return [network, use] as const;
    const aliases = new Set([
      ...(use.aliases ?? []),
      service.container_name ?? `${project}-${name}-1`,
      ...linksOn(network, model).flatMap(({ target, alias }) => (target === name ? alias : [])),
    ]);
    aliases.delete(name);
    return [network, { ...use, aliases: [...aliases] }] as const;
  });
  return { ...service, networks: new Map(networks) };
};

interface Link {
  readonly target: string;
  readonly alias: string;
}

function linksOf({ links = [] }: ProjectService): readonly Link[] {
  return links.map((link) => {
    const [target, alias = target] = cut(link, ":");
    return { target, alias };
  });
}

function linksOn(network: string, { services }: ProjectModel): readonly Link[] {
  return [...services.values()].filter(({ networks }) => networks?.has(network)).flatMap(linksOf);
}

/** A link's alias is visible to the whole network, so it must mean one service there. */
function checkLinks(service: ProjectService, { model, path, report }: TranslationContext): void {
  for (const { target, alias } of linksOf(service)) {
    if (alias === target) continue;
    const rival = [...(service.networks?.keys() ?? [])]
      .flatMap((network) => [
        ...linksOn(network, model),
        ...[...model.services]
          .filter(([, other]) => other.networks?.has(network))
          .map(([name]) => ({ target: name, alias: name })),
      ])
      .find((other) => other.alias === alias && other.target !== target);
    if (!rival) continue;
    const message = `${alias} would name both ${target} and ${rival.target} on one network: use another alias, or separate networks`;
    report.error(keyAt(service, "links"), `${path}.links`, message);
  }
}

export const BRIDGE_NAME = "com.docker.network.bridge.name";
/** Options of the bridge driver that an overlay network also satisfies. */
const BRIDGE_DEFAULTS: Readonly<Record<string, string>> = {
  "com.docker.network.bridge.enable_icc": "true",
  "com.docker.network.bridge.enable_ip_masquerade": "true",
  "com.docker.network.bridge.host_binding_ipv4": "0.0.0.0",
};

/** Turns bridge networks into overlays, and adds the networks that stand for a `network_mode`. */
export function translateNetworks(
  project: string,
  { networks, services }: ProjectModel,
  reservations: Reservations,
  report: Report,
): ProjectModel["networks"] {
  const translated = new Map<string, ComposeNetwork>();
  for (const [key, network] of networks) {
    const {
      driver = "bridge",
      driver_opts: options = new Map<string, string>(),
      ...rest
    } = network;
    const isBridgeOption = (option: string): boolean =>
      option.startsWith("com.docker.network.bridge.");
    for (const [option, value] of driver === "bridge" ? options : []) {
      if (!isBridgeOption(option) || BRIDGE_DEFAULTS[option] === value) continue;
      if (option === BRIDGE_NAME) {
        const message = `${option} is ignored, because each node names its own interface: check firewall rules that use ${value}`;
        report.warn(keyAt(network, "driver_opts"), `networks.${key}.driver_opts`, message);
        continue;
      }
      const remedy = `${option} needs a bridge on one host. Remove it: internal: true isolates a network, and ports take a host address`;
      report.unsupported(keyAt(network, "driver_opts"), `networks.${key}.driver_opts`, remedy);
    }
    const others = new Map([...options].filter(([option]) => !isBridgeOption(option)));
    const reserved = reservations.get(key);
    translated.set(key, {
      ...(driver === "bridge" ? { ...rest, driver_opts: others } : network),
      ...(reserved && { reserved }),
    });
  }
  for (const [name, { at, network_mode: mode }] of services) {
    if (mode === "host") translated.set(HOST_NETWORK, { at, name: "host", external: { at } });
    if (mode !== "none") continue;
    translated.set(isolatedNetwork(name), { at, name: `${project}_${name}_none`, internal: true });
  }
  return translated;
}
