import { clusterNameOf } from "../../../../model/labels/stack-labels.ts";

/** Source: swarmkit, manager/controlapi. */
const MAX_DATA_NAME = 64;

type Named<T> = ReadonlyMap<string, T & { readonly name?: string }>;

/** Also renames external networks, so that projects that share one agree on its name. */
export function withNetworkNames<T>(networks: Named<T>): Named<T> {
  return renamed(networks, clusterNameOf);
}

/** Secrets and configs can have dots. */
export function withDataNames<T>(objects: Named<T>): Named<T> {
  return renamed(objects, (name) => (name.length > MAX_DATA_NAME ? clusterNameOf(name) : name));
}

function renamed<T>(objects: Named<T>, rename: (name: string) => string): Named<T> {
  return new Map(
    [...objects].map(([key, each]) => [
      key,
      each.name === undefined ? each : { ...each, name: rename(each.name) },
    ]),
  );
}
