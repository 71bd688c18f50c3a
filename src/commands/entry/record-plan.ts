import { isPublicAddress } from "../../model/node/public-address.ts";

export const PRIVATE_LIST =
  "All listed addresses are private. If visitors use public ones, set each node's: skein node update --label-add skein.entry=ADDRESS NODE";

/** By the reason that Cloudflare's recipe prints for a name that it does not proxy. */
const UNPROXIED: Readonly<Record<string, string>> = {
  uncertified: "proxied once it has a certificate",
  uncovered: "not proxied: Cloudflare's free certificate does not cover it",
  unrouted: "not proxied: it has no route",
};

export interface RecordPlan {
  readonly lines: readonly string[];
  /** The names to write. An alias keeps its CNAME record. */
  readonly names: readonly string[];
  /** Those names, and their aliases. */
  readonly served: readonly string[];
  readonly deletes: boolean;
  /** True if the visitors of a name will pass through Cloudflare. */
  readonly isProxied: boolean;
  /** The names that would lose their last public address. */
  readonly hidden: readonly string[];
}

export function isPrivate(addresses: readonly string[]): boolean {
  return addresses.length > 0 && !addresses.some(isPublicAddress);
}

export function refusedText(name: string): string {
  return `${name} is left out, because a deployer has routed it. To allow it: skein entry add '${name}'`;
}

/**
 * `printed` has a recipe's lines of NAME TYPE VALUE. A floating IP has the type `server`, and an inherited
 * value `wildcard`. A name keeps its line `proxied` unless `proxied` is given. A line `unproxied` overrides both.
 */
export function planRecords(
  printed: string,
  wanted: readonly string[],
  addresses: readonly string[],
  proxied?: boolean,
): RecordPlan {
  const lines = new Set(printed.split("\n"));
  const wasProxied = (name: string): boolean => lines.has(`${name} proxied true`);
  const noteOf = (name: string): string => {
    const [, note] =
      Object.entries(UNPROXIED).find(([reason]) => lines.has(`${name} unproxied ${reason}`)) ?? [];
    if (note !== undefined) return ` (${note})`;
    if (proxied ?? wasProxied(name)) return " (proxied)";
    return wasProxied(name) ? " (no longer proxied)" : "";
  };
  const records = Array.from(
    printed.matchAll(/^(\S+) (A|AAAA|CNAME|server|wildcard) (\S+)$/gm),
    ([, name = "", type = "", value = ""]) => ({ name, type, value }),
  );
  const aliases = records.filter(({ type }) => type === "CNAME");
  const names = wanted.filter((name) => !aliases.some((each) => each.name === name));
  const deleted = records.filter(
    ({ type, value }) => type !== "CNAME" && !addresses.includes(value),
  );
  const written = names.flatMap((name) =>
    addresses.map((address) => {
      const exists = records.some(
        (each) => each.name === name && each.value === address && each.type !== "wildcard",
      );
      return `${exists ? "keep  " : "add   "} ${name} ${address.includes(":") ? "AAAA" : "A"} ${address}${noteOf(name)}`;
    }),
  );
  const wasPublic = (name: string): boolean =>
    deleted.some((each) => each.name === name && isPublicAddress(each.value));
  return {
    lines: [
      ...deleted.map(({ name, type, value }) =>
        ["server", "wildcard"].includes(type)
          ? `take   ${name} from server ${value}`
          : `delete ${name} ${type} ${value}`,
      ),
      ...written,
      ...aliases.map(({ name, value }) => `keep   ${name} CNAME ${value}`),
    ],
    names,
    served: [
      ...names,
      ...aliases.flatMap(({ name, value }) =>
        names.includes(value.toLowerCase().replace(/\.$/, "")) ? name : [],
      ),
    ],
    deletes: deleted.length > 0,
    isProxied: proxied ?? names.some(wasProxied),
    hidden: isPrivate(addresses) ? names.filter(wasPublic) : [],
  };
}
