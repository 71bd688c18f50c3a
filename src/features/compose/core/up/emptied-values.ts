import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import { entriesOf, fieldOf, itemsOf } from "../edit.ts";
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

const LISTS: Readonly<Record<string, Read>> = {
  command: (spec) => containerOf(spec).Args?.join(" "),
  entrypoint: (spec) => containerOf(spec).Command?.join(" "),
};

/**
 * Returns the fields of `service`, such as `environment.KEY`, in which an unset variable removes all or
 * a part of the deployed value. A variable that was always unset removes nothing.
 */
export function emptiedFields(
  service: Located | undefined,
  deployed: ServiceSpec,
  wanted: ServiceSpec,
): readonly string[] {
  const loses = (node: Located | undefined, read: Read, name = ""): boolean =>
    [node, ...itemsOf(node)].some((each) => each?.at.hasUnset) &&
    isPartOf(read(wanted, name) ?? "", read(deployed, name) ?? "");
  return [
    ...Object.entries(MAPS).flatMap(([field, read]) =>
      [...entriesOf(field.split(".").reduce(fieldOf, service))].flatMap(([name, { value }]) =>
        loses(value, read, name) ? `${field}.${name}` : [],
      ),
    ),
    ...Object.entries(LISTS).flatMap(([field, read]) =>
      loses(fieldOf(service, field), read) ? field : [],
    ),
  ];
}

/** True if deleting characters from `whole` leaves `part`, as when a URL loses its password. */
function isPartOf(part: string, whole: string): boolean {
  let matched = 0;
  for (const each of whole) if (part.startsWith(each, matched)) matched += each.length;
  return matched === part.length && part !== whole;
}
