import { formatDuration, parseDuration } from "../../../base/notation/duration.ts";
import { parseBytes } from "../../../cli/notation/numbers.ts";
import { isNull, plainOf, type Located, type LocatedMap, type LocatedScalar } from "./located.ts";
import { withJobSection } from "./job-section.ts";
import { DURATIONS } from "./long-forms.ts";
import type { TypedValues } from "./report.ts";
import {
  addDefaults,
  editAll,
  fieldOf,
  itemsOf,
  listAt,
  mapAt,
  mapValues,
  nodeAt,
  onMap,
  onText,
  textOf,
  withFields,
  type Edit,
  type EditTable,
} from "./edit.ts";

const bytes = onText((text) => {
  const parsed = parseBytes(text);
  return parsed.ok ? String(parsed.value) : text;
});

const duration = onText((text) => {
  const parsed = parseDuration(text);
  return parsed.ok ? formatDuration(parsed.value) : text;
});

const longDevice = onText((text, at) => {
  const [source = "", target = source, permissions = "rwm"] = text.split(":");
  return mapAt(at, { source, target, permissions });
});

const DEVICE_REQUESTS = "services.*.gpus.* services.*.deploy.resources.reservations.devices.*";

const deviceCount = onMap((node) => {
  if (fieldOf(node, "device_ids")) return node;
  const count = textOf(fieldOf(node, "count")) ?? "all";
  return withFields(node, { count: count === "all" ? -1 : Number(count) });
});

const octalMode = onText((text) => `0${Number(text).toString(8)}`);

const omitFalse: Edit = (node) => (textOf(node) === "false" ? undefined : node);

/** An empty `command` or `entrypoint` differs from a missing one. */
const omitEmptyList: Edit = (node, [, , key]) =>
  node.kind === "list" && node.items.length === 0 && key !== "command" && key !== "entrypoint"
    ? undefined
    : node;

const sorted: Edit = (node) =>
  listAt(
    node.at,
    itemsOf(node)
      .flatMap((item) => textOf(item) ?? [])
      .sort(),
  );

function withStepImages(service: LocatedMap): LocatedMap {
  return editAll(service, [["pre_start.*", addDefaults({ image: fieldOf(service, "image") })]]);
}

const SPELLINGS: EditTable = [
  [
    "services.*.{mem_limit,mem_reservation,memswap_limit,mem_swappiness,shm_size} services.*.build.shm_size " +
      "services.*.deploy.resources.*.memory services.*.volumes.*.tmpfs.size",
    bytes,
  ],
  [DURATIONS, duration],
  ["services.*.cpus services.*.deploy.resources.*.cpus", onText(Number)],
  ["services.*.{secrets,configs}.*.mode", octalMode],
  ["services.*.extra_hosts services.*.build.extra_hosts", sorted],
  [
    "services.*.{tty,stdin_open,read_only,privileged} services.*.volumes.*.read_only " +
      "networks.*.{internal,attachable} {networks,volumes,secrets,configs}.*.external",
    omitFalse,
  ],
  ["services.*", onMap(withStepImages)],
  ["services.*.*", omitEmptyList],
  ["services.*.devices.*", longDevice],
  ["services.*.gpus", onText((_all, at) => listAt(at, [mapAt(at, {})]))],
  [DEVICE_REQUESTS, deviceCount],
  [
    "services.*.build.args",
    onMap((node) => mapValues(node, (arg) => (isNull(arg) ? undefined : arg))),
  ],
  [
    "services.*.build",
    (node, path) =>
      fieldOf(node, "dockerfile_inline")
        ? node
        : addDefaults({ dockerfile: "Dockerfile" })(node, path),
  ],
  [
    "services.*.secrets.*",
    (node, path) =>
      addDefaults({ target: `/run/secrets/${textOf(fieldOf(node, "source")) ?? ""}` })(node, path),
  ],
  [
    "services.*.labels services.*.deploy.labels {networks,volumes,secrets,configs}.*.labels",
    onMap((node) => mapValues(node, (value) => nodeAt(value.at, textOf(value) ?? ""))),
  ],
];

/** Converts a valid project to plain values, spelled as `docker compose config` spells them. */
export function printedProject(
  document: LocatedMap,
  typedValues: TypedValues,
  jobs: ReadonlySet<string>,
): unknown {
  const typed = mapScalars(document, [], (node, path) => {
    if (path.some((key, depth) => key.startsWith("x-") && depth !== 1)) return node.value;
    return typedValues.get(path.join(".")) ?? node.text;
  });
  const spelled = typed.kind === "map" ? withJobSection(editAll(typed, SPELLINGS), jobs) : typed;
  // Escaped, so that the output can be read again.
  return plainOf(
    mapScalars(spelled, [], ({ value }) =>
      typeof value === "string" ? value.replaceAll("$", () => "$$") : value,
    ),
  );
}

function mapScalars(
  node: Located,
  path: readonly string[],
  convert: (node: LocatedScalar, path: readonly string[]) => LocatedScalar["value"],
): Located {
  switch (node.kind) {
    case "scalar":
      return isNull(node) ? node : nodeAt(node.at, convert(node, path));
    case "list":
      return listAt(
        node.at,
        node.items.map((item, index) => mapScalars(item, [...path, String(index)], convert)),
      );
    case "map":
      return mapValues(node, (value, key) => mapScalars(value, [...path, key], convert));
  }
}
