import { isNull, valueOf, type Located, type Position } from "../located.ts";
import {
  flag,
  keyAt,
  list,
  mapOf,
  pairs,
  record,
  text,
  type FieldContext,
  type Read,
  type ReadResult,
} from "./read.ts";
import { labels } from "./read-labels.ts";

interface External {
  readonly at: Position;
  /** Legacy form of the resource's `name` key. */
  readonly name?: string;
}

const externalName = record({ name: text });

/** `external: true`, or the old `external: {name: …}`. */
const external: Read<External | false> = (node, context) => {
  if (node.kind === "map") {
    const named = externalName(node, context);
    return named && { at: node.at, ...(named.name !== undefined && { name: named.name }) };
  }
  const isEnabled = flag(node, context);
  return isEnabled === true ? { at: node.at } : isEnabled;
};

const COMMON_FIELDS = { name: text, labels: pairs(""), external };

const ipam = record({
  driver: text,
  config: list(
    record(
      { subnet: text, gateway: text, ip_range: text },
      {
        ignored: {
          aux_addresses: "addresses are assigned by the swarm: use ip_range to leave some free",
        },
      },
    ),
  ),
  options: mapOf(text),
});

const network = record({
  ...COMMON_FIELDS,
  labels: labels("network"),
  driver: text,
  driver_opts: labels("networkOption", mapOf(text)),
  attachable: flag,
  internal: flag,
  ipam,
  enable_ipv4: flag,
  enable_ipv6: flag,
});

const volume = record({ ...COMMON_FIELDS, driver: text, driver_opts: mapOf(text) });

const secretOrConfig = record({
  ...COMMON_FIELDS,
  labels: (node, context) =>
    labels(context.path.startsWith("secrets.") ? "secret" : "config")(node, context),
  file: text,
  environment: text,
  content: text,
  template_driver: text,
  driver: text,
  driver_opts: mapOf(text),
});

export type ComposeNetwork = NonNullable<ReadResult<typeof network>> & {
  /** The fixed addresses of a project's services. No key of the network sets it. */
  readonly reserved?: ReadonlyMap<string, string>;
};
export type ComposeVolume = NonNullable<ReadResult<typeof volume>>;
export type ComposeSecretOrConfig = NonNullable<ReadResult<typeof secretOrConfig>> & {
  /** The contents of a path that travels with a project. No Compose key sets it. */
  readonly data?: Uint8Array;
};

/** Warns about all keys but `name` on external resources, because the stack does not create them. */
function checkExternal<T extends { readonly at: Position }>(read: Read<T>): Read<T> {
  return (node, context) => {
    if (isNull(node)) return read({ kind: "map", at: node.at, entries: new Map() }, context);
    const value = read(node, context);
    if (!value || !isExternal(value)) return value;
    const others = Object.keys(value).filter(
      (key) => !["at", "keysAt", "external", "name"].includes(key),
    );
    for (const other of others) {
      const message =
        "cannot be set here: external resources are not created by this stack, so it is ignored";
      context.report.warn(keyAt(value, other), `${context.path}.${other}`, message);
    }
    return value;
  };
}

export function isExternal(value: object): boolean {
  return "external" in value && value.external !== false && value.external !== undefined;
}

export const STORE_ADVICE = "see docs/deploy/secrets.md#secrets-from-a-store";

/** Requires exactly one data source, unless the resource is external. */
function readSecretOrConfig(
  node: Located,
  context: FieldContext,
): ComposeSecretOrConfig | undefined {
  const value = checkExternal(secretOrConfig)(node, context);
  if (!value || isExternal(value)) return value;
  const sources = (["file", "environment", "content", "driver"] as const).filter(
    (key) => value[key] !== undefined,
  );
  if (sources.length !== 1) {
    const advice = valueOf(node, "x-command") ? `. Instead of x-command, ${STORE_ADVICE}` : "";
    const message =
      sources.length === 0
        ? `has no data: set file, environment or content, or external: true${advice}`
        : `takes its data from ${sources.join(" and ")}: set only one`;
    const [, second] = sources;
    context.report.error(second ? keyAt(value, second) : value.at, context.path, message);
  }
  return value;
}

export const networks = mapOf(checkExternal(network));
export const volumes = mapOf(checkExternal(volume));
export const secrets = mapOf<ComposeSecretOrConfig>(readSecretOrConfig);
export const configs = mapOf<ComposeSecretOrConfig>(readSecretOrConfig);
