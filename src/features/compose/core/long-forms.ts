import { parseComposeCommand } from "./project/compose-command.ts";
import { withoutDays } from "../../../base/notation/duration.ts";
import { cut } from "../../../cli/notation/key-value.ts";
import { ports } from "./fields/read-port.ts";
import { extraHosts } from "./fields/read-service.ts";
import { splitPaths, volumeUse } from "./fields/read-volume.ts";
import { pairs, type FieldContext } from "./fields/read.ts";
import {
  plainOf,
  type Located,
  type LocatedEntry,
  type LocatedMap,
  type Position,
} from "./located.ts";
import { Report } from "./report.ts";
import {
  addDefaults,
  editAll,
  fieldOf,
  listAt,
  mapAt,
  nodeAt,
  onMap,
  onText,
  textOf,
  withFields,
  type Edit,
} from "./edit.ts";

type Expand = (node: Located, context: FieldContext) => Located | undefined;

const PAIRS = [
  "services.*.{environment,labels,sysctls,annotations}",
  "services.*.build.{args,labels,additional_contexts}",
  "services.*.deploy.labels",
  "services.*.{pre_start,post_start,pre_stop}.*.environment",
  "{networks,volumes,secrets,configs}.*.labels",
].join(" ");

export const DURATIONS = [
  "services.*.stop_grace_period services.*.pre_start.*.stop_grace_period",
  "services.*.healthcheck.{interval,timeout,start_period,start_interval}",
  "services.*.deploy.{update_config,rollback_config,restart_policy}.{delay,monitor,window}",
].join(" ");

/**
 * Rewrites the short syntax of one file in the long syntax, so that merging, path resolution and
 * printing see only one form. If it `hasVariables`, values with one stay as they are written.
 * Source: Compose Specification, services.
 */
export function withLongForms(
  document: LocatedMap,
  report: Report,
  hasVariables = false,
): LocatedMap {
  const reporting =
    (expand: Expand): Edit =>
    (node, path) =>
      hasVariables && expand !== pairsAsMap && JSON.stringify(plainOf(node)).includes("$")
        ? node
        : expand(node, { path: path.join("."), report });
  const keyed = (key: string): Edit => onText((text, at) => mapAt(at, { [key]: text }));
  const values = PAIRS.replaceAll(" ", ".* ") + ".* services.*.logging.options.*";
  return editAll(document, [
    ["services.*.{dns,dns_search,tmpfs,env_file,label_file} services.*.pre_start.*.tmpfs", asList],
    ["services.*.build.no_cache_filter services.*.triggers.schedule", asList],
    ["services.*.triggers.schedule.*", keyed("cron")],
    [DURATIONS, onText(withoutDays)],
    ["services.*.env_file.* include.*", keyed("path")],
    ["include.*.{path,env_file}", asList],
    ["services.*.build", keyed("context")],
    ["services.*.extends", keyed("service")],
    ["services.*.{secrets,configs}.* services.*.build.secrets.*", keyed("source")],
    ["services.*.{secrets,configs}.*.mode", octalIfQuoted],
    [
      "services.*.{command,entrypoint} services.*.{pre_start,post_start,pre_stop}.*.{command,entrypoint}",
      reporting(commandWords),
    ],
    ["services.*.healthcheck.test", onText((line, at) => listAt(at, ["CMD-SHELL", line]))],
    [PAIRS, reporting(pairsAsMap)],
    [values, reporting(valueAsText)],
    ["services.*.extra_hosts services.*.build.extra_hosts", reporting(hostLines)],
    ["services.*.networks", namesAsMap((at) => nodeAt(at, null))],
    ["services.*.depends_on", namesAsMap((at) => mapAt(at, STARTED))],
    ["services.*.volumes.* services.*.pre_start.*.volumes.*", reporting(longVolume)],
    ["services.*.ports", reporting(longPorts)],
    ["services.*.ports.*", addDefaults({ mode: "ingress", protocol: "tcp" })],
    ["{networks,volumes,secrets,configs}.*", onMap(externalByName)],
  ]);
}

export const STARTED = { condition: "service_started", required: true };

const asList: Edit = (node) => (node.kind === "scalar" ? listAt(node.at, [node]) : node);

const octalIfQuoted: Edit = (node) =>
  node.kind === "scalar" && typeof node.value === "string" && /^[1-7][0-7]*$/.test(node.text)
    ? nodeAt(node.at, `0${node.text}`)
    : node;

const commandWords: Expand = (node, { path, report }) => {
  if (node.kind !== "scalar") return node;
  const parsed = parseComposeCommand(node.text);
  if (!parsed.ok) {
    report.error(node.at, path, parsed.error);
    return undefined;
  }
  const { words, operator } = parsed.value;
  if (operator !== undefined) {
    const message = `ends at "${operator}", as with docker compose, because no shell runs it: write sh -c '…'`;
    report.warn(node.at, path, message);
  }
  return listAt(node.at, words);
};

const pairsAsMap: Expand = (node, context) => {
  if (node.kind !== "list") return node;
  const entries = new Map<string, LocatedEntry>();
  const values = pairs<null>(null)(node, context);
  for (const item of node.items) {
    const [key] = cut(textOf(item) ?? "", "=");
    const value = values?.get(key);
    if (value !== undefined) entries.set(key, { keyAt: item.at, value: nodeAt(item.at, value) });
  }
  return { kind: "map", at: node.at, entries };
};

/** Compose passes on the value that YAML gives an unquoted number or boolean, not its spelling. */
const valueAsText: Expand = (node, { path, report }) => {
  if (node.kind !== "scalar" || typeof node.value === "string") return node;
  if (typeof node.value === "boolean") return nodeAt(node.at, String(node.value));
  if (/^-?[1-9]\d*$/.test(node.text)) return nodeAt(node.at, node.text);
  const text = String(/^[-+]?0[0-7]+$/.test(node.text) ? parseInt(node.text, 8) : node.value);
  if (text !== node.text) {
    // The value may be a password, so the message does not quote it.
    const message =
      "is read as a number and changes its spelling, as with docker compose: put it in quotes";
    report.warn(node.at, path, message);
  }
  return nodeAt(node.at, text);
};

const hostLines: Expand = (node, context) => {
  const lines = (extraHosts(node, context) ?? []).map(([host, address]) => `${host}=${address}`);
  return listAt(node.at, lines);
};

function namesAsMap(valueAt: (at: Position) => Located): Edit {
  return (node) => {
    if (node.kind !== "list" || node.items.some((item) => textOf(item) === undefined)) return node;
    const names = node.items.map((item) => [textOf(item) ?? "", valueAt(item.at)] as const);
    return mapAt(node.at, Object.fromEntries(names));
  };
}

/** Such as `d:/data` or `d:/data:ro`, which has no target once `d:` counts as a drive. */
const ONE_LETTER_VOLUME = /^[A-Za-z]:\/[^:]*(?::[\w,]+)?$/;

const longVolume: Expand = (node, context) => {
  if (node.kind !== "scalar") return node;
  const { at } = node;
  if (ONE_LETTER_VOLUME.test(node.text)) {
    const message = "a single letter is read as a Windows drive: give the volume a longer name";
    context.report.error(at, context.path, message);
    return undefined;
  }
  const parts = splitPaths(node.text);
  const options = parts.length === 3 ? (parts[2] ?? "").split(",") : [];
  const selinux = options.find((option) => /^z$/i.test(option));
  const others = options.map((option) => (option === selinux ? "rw" : option)).join(",");
  const rest = selinux === undefined ? node.text : parts.with(2, others).join(":");
  const use = volumeUse(nodeAt(at, rest), context);
  if (!use) return undefined;
  const { type, source, target, read_only, propagation, nocopy } = use;
  return mapAt(at, {
    type,
    source,
    target,
    // An explicit `rw` says that the container writes to the mount.
    read_only: read_only ?? (options.includes("rw") ? false : undefined),
    bind: (propagation ?? selinux) === undefined ? undefined : mapAt(at, { propagation, selinux }),
    volume: nocopy && mapAt(at, { nocopy }),
  });
};

const longPorts: Expand = (node, context) => {
  if (node.kind !== "list") return node;
  const items = node.items.flatMap((item, index) =>
    item.kind === "scalar"
      ? expandPort(item.text, item.at, `${context.path}.${index}`, context)
      : item,
  );
  return { ...node, items };
};

function expandPort(
  text: string,
  at: Position,
  path: string,
  { report }: FieldContext,
): readonly Located[] {
  const [, address, published = "", target = text] =
    /^(?:(?:\[?([\da-f:.]*)\]?:)?([\d-]*):)?([^:]*)$/i.exec(text.trim()) ?? [];
  // A range for one container port stays one entry: the engine picks a port from it.
  const isChoice = published === "0" || (published.includes("-") && !target.includes("-"));
  const scratch = new Report();
  const short = listAt(at, [`${isChoice ? "" : published}:${target}`]);
  const expanded = ports(short, { path, report: scratch }) ?? [];
  if (scratch.errors.length > 0) {
    const remedy = 'use "[ADDRESS:]PUBLISHED:TARGET[/PROTOCOL]", with ranges of equal length';
    report.error(at, path, `${JSON.stringify(text)} is not a valid port: ${remedy}`);
  }
  return expanded.map((port) =>
    mapAt(at, {
      host_ip: address === "" ? undefined : address,
      published: isChoice ? published : port.published?.toString(),
      target: port.target,
      protocol: port.protocol,
    }),
  );
}

/** Rewrites the legacy `external: {name: …}`. */
function externalByName(node: LocatedMap): LocatedMap {
  const name = fieldOf(fieldOf(node, "external"), "name");
  return name ? withFields(node, { name, external: true }) : node;
}
