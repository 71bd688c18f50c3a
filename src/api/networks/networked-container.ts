import { isRecord } from "../../base/object/is-record.ts";
import { LABELS } from "../../model/labels/table.ts";
import { parseJson } from "../../base/json.ts";
import { CONTAINERS } from "../http/body-limits.ts";

export type Json = Readonly<Record<string, unknown>>;

/** Built-in values of `NetworkMode`. Source: moby api/types/container HostConfig. */
const MODES = new Set(["", "default", "bridge", "host", "none", "nat"]);

/** Lists the local and swarm networks named in a container create request. */
export function referencedNetworks(body: Json): readonly string[] {
  const mode = textOf(membersOf(body["HostConfig"])["NetworkMode"]);
  const named = [mode, ...Object.keys(endpointsOf(body))];
  return [...new Set(named)].filter((name) => !MODES.has(name) && !name.startsWith("container:"));
}

/** Replaces the network references in a create request that are keys of `names`. */
export function withNetworkNames(body: Json, names: ReadonlyMap<string, string>): Json {
  const host = membersOf(body["HostConfig"]);
  const mode = textOf(host["NetworkMode"]);
  const endpoints = Object.entries(endpointsOf(body)).map(
    ([key, each]) => [names.get(key) ?? key, each] as const,
  );
  const name = names.get(mode) ?? mode;
  const Labels = { ...membersOf(body["Labels"]), [LABELS.networkMode.key]: `${mode}=${name}` };
  return {
    ...body,
    ...(name !== mode && { Labels }),
    HostConfig: { ...host, NetworkMode: name },
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(endpoints) },
  };
}

/** A MAC address is not refused, because tools that recreate a container copy it from `inspect`. */
export function overlayWarnings(body: Json, reference: string): readonly string[] {
  const isPrimary = membersOf(body["HostConfig"])["NetworkMode"] === reference;
  const own = textOf(membersOf(endpointsOf(body)[reference])["MacAddress"]);
  const mac = own === "" && isPrimary ? textOf(body["MacAddress"]) : own;
  if (mac === "") return [];
  return [
    `MacAddress ${mac} is ignored on network ${reference}: overlays derive it from the IP address. Use --ip for a stable one`,
  ];
}

export function endpointsOf(body: Json): Json {
  return membersOf(membersOf(body["NetworkingConfig"])["EndpointsConfig"]);
}

/** Treats non-objects as empty and leaves validation to the engine. */
export function membersOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** Invalid JSON is left for the engine to reject. */
export function jsonIn(bytes: Buffer): Json {
  try {
    return membersOf(parseJson(bytes.toString("utf8"), CONTAINERS));
  } catch {
    return {};
  }
}

/** The engine ignores the case of field names, and some clients rely on that. */
export function fieldOf(json: Json, lowerCaseName: string): unknown {
  return Object.entries(json).find(([key]) => key.toLowerCase() === lowerCaseName)?.[1];
}
