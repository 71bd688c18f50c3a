import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { entriesOf, fieldOf, itemsOf, textOf } from "../edit.ts";
import type { Located } from "../located.ts";

type Read = (spec: ServiceSpec, name: string) => string | undefined;

const containerOf = ({ TaskTemplate: task }: ServiceSpec) => task.ContainerSpec ?? {};

/** Finds the entries of a service's maps in its spec. */
const MAPS: Readonly<Record<string, Read>> = {
  environment: (spec, name) =>
    cut(containerOf(spec).Env?.findLast((each) => each.startsWith(`${name}=`)) ?? "", "=")[1],
  labels: (spec, name) => ownValue(containerOf(spec).Labels ?? {}, name),
  "deploy.labels": (spec, name) => ownValue(spec.Labels ?? {}, name),
};

const OTHERS: Readonly<Record<string, Read>> = {
  command: (spec) => containerOf(spec).Args?.join(" "),
  entrypoint: (spec) => containerOf(spec).Command?.join(" "),
  user: (spec) => containerOf(spec).User,
  volumes: (spec) => (containerOf(spec).Mounts ?? []).map(({ Source }) => Source).join(),
  // Without its address, a port opens on all.
  ports: ({ Labels = {} }) =>
    Object.entries(Labels)
      .flatMap(([key, address]) => (key.startsWith(LABELS.publish.key) ? address : []))
      .sort()
      .join(),
};

/**
 * Returns the fields of the service `key`, such as `environment.KEY`, in which an unset variable removes
 * all or a part of the deployed value. A variable that was always unset removes nothing.
 */
export function emptiedFields(
  document: Located,
  key: string,
  deployed: ServiceSpec,
  wanted: ServiceSpec,
): readonly string[] {
  const service = nodeOf(document, "services", key);
  const volumes = itemsOf(fieldOf(service, "volumes")).map((use) =>
    nodeOf(document, "volumes", textOf(fieldOf(use, "source")) ?? "", "name"),
  );
  const loses = (read: Read, name = ""): boolean =>
    isPartOf(read(wanted, name) ?? "", read(deployed, name) ?? "");
  const isMarked = (field: string): boolean => {
    const node = fieldOf(service, field);
    if (!node) return service?.at.hasUnset === true;
    return [node, ...(field === "volumes" ? volumes : [])].some(hasUnset);
  };
  return [
    ...Object.entries(MAPS).flatMap(([field, read]) =>
      [...entriesOf(nodeOf(service, ...field.split(".")))].flatMap(([name, { value }]) =>
        hasUnset(value) && loses(read, name) ? `${field}.${name}` : [],
      ),
    ),
    ...Object.entries(OTHERS).flatMap(([field, read]) =>
      isMarked(field) && loses(read) ? field : [],
    ),
  ];
}

/** True if the `content` of a secret or config has an unset variable. */
export function lacksContent(document: Located, kind: string, key: string): boolean {
  return hasUnset(nodeOf(document, kind, key, "content"));
}

function nodeOf(root: Located | undefined, ...path: readonly string[]): Located | undefined {
  return path.reduce(fieldOf, root);
}

function hasUnset(node: Located | undefined): boolean {
  const parts = [...itemsOf(node), ...[...entriesOf(node).values()].map(({ value }) => value)];
  return node?.at.hasUnset === true || parts.some(hasUnset);
}

/** True if deleting characters from `whole` leaves `part`, as when a URL loses its password. */
function isPartOf(part: string, whole: string): boolean {
  let matched = 0;
  for (const each of whole) if (part.startsWith(each, matched)) matched += each.length;
  return matched === part.length && part !== whole;
}
