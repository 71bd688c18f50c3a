import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  makeContainerSpec_DNSConfig,
  makePrivileges,
  type ContainerSpec,
} from "../generated/types.ts";

/**
 * True if two specs differ only in spelling, as when Docker's CLI and Skein's convert the same
 * Compose service. Ignores registry credentials.
 */
export function isEquivalentContainer(one: ContainerSpec, other: ContainerSpec): boolean {
  return deepEqual(normalized(one), normalized(other));
}

/** Removes Docker Hub's default prefixes. Source: distribution/reference, FamiliarString. */
export function familiarImage(image: string): string {
  return image
    .replace(/^(?:index\.)?docker\.io\/(?!localhost\/|[^/.:]*[.:][^/]*\/)/, "")
    .replace(/^library\/(?=[^/]*$)/, "");
}

function normalized(container: ContainerSpec): unknown {
  const { image, privileges, dnsConfig, env, hosts, mounts, secrets, configs } = container;
  return {
    ...container,
    image: familiarImage(image),
    pullOptions: undefined,
    privileges: privileges ?? makePrivileges(),
    dnsConfig: dnsConfig ?? makeContainerSpec_DNSConfig(),
    // Order matters only among entries of the same name.
    env: sortedBy(env, (entry) => entry.split("=", 1).join()),
    hosts: sortedBy(hosts, (entry) => entry.slice(entry.indexOf(" "))),
    mounts: sortedBy(mounts, ({ target }) => target).map((mount) => ({
      ...mount,
      source: mount.source.replace(/(?<=.)\/$/, ""),
      consistency: undefined, // Has no effect on Linux.
    })),
    // Docker's CLI refers to every version of a secret or config by the first version's name.
    secrets: sortedBy(secrets, ({ file }) => file?.name ?? "").map((each) => ({
      ...each,
      secretName: "",
    })),
    configs: sortedBy(configs, ({ file }) => file?.name ?? "").map((each) => ({
      ...each,
      configName: "",
    })),
  };
}

function sortedBy<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  return items
    .map((item) => ({ item, key: keyOf(item) }))
    .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
    .map(({ item }) => item);
}
