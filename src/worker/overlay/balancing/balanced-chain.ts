import { isIpv6 } from "../addresses.ts";

/**
 * An element of an nftables set or, if `leads` is true, of a verdict map that jumps to the chain.
 */
export interface ChainElement {
  readonly set: string;
  readonly key: string;
  readonly leads: boolean;
  /** Set for an element of a map that is not a verdict map. */
  readonly value?: string;
}

/**
 * An nftables chain that balances new connections across backends, with the elements that route
 * packets to it. Established connections keep their backend when the chain changes.
 */
export interface BalancedChain {
  readonly name: string;
  readonly elements: readonly ChainElement[];
  /** Sorted IPv4 and IPv6 addresses. */
  readonly backends: readonly string[];
  /** Rules that run before a backend is chosen. */
  readonly firstRules?: readonly string[];
  /** Destination protocol and port. If absent, the port is not translated. */
  readonly target?: { readonly protocol: string; readonly port: number } | undefined;
  /** Time for which a client sticks to one backend. Zero means round robin. */
  readonly affinitySeconds: number;
}

/**
 * Returns an nft script that atomically changes the chains from `before` to `after`. Elements are
 * deleted first and added last, so that they never refer to a missing chain and can move between
 * chains. A chain must follow the chains that it jumps to.
 */
export function chainsScript(
  table: string,
  before: readonly BalancedChain[],
  after: readonly BalancedChain[],
): readonly string[] {
  const old = new Map(before.map((chain) => [chain.name, chain]));
  const now = new Map(after.map((chain) => [chain.name, chain]));
  const oldElements = elementLines(old);
  const newElements = elementLines(now);
  const names = [...new Set([...now.keys(), ...[...old.keys()].reverse()])];
  return [
    ...[...oldElements]
      .filter(([line]) => !newElements.has(line))
      .map(([, { set, key }]) => `delete element ${table} ${set} { ${key} }`),
    ...names.flatMap((name) => rulesScript(table, old.get(name), now.get(name))),
    ...[...newElements.keys()]
      .filter((line) => !oldElements.has(line))
      .map((line) => `add element ${table} ${line}`),
  ];
}

function elementLines(
  chains: ReadonlyMap<string, BalancedChain>,
): ReadonlyMap<string, ChainElement> {
  return new Map(
    [...chains.values()].flatMap(({ name, elements }) =>
      elements.map((element) => {
        const { set, key, leads, value = leads ? `goto ${name}` : undefined } = element;
        return [`${set} { ${value === undefined ? key : `${key} : ${value}`} }`, element];
      }),
    ),
  );
}

function rulesScript(
  table: string,
  before: BalancedChain | undefined,
  after: BalancedChain | undefined,
): readonly string[] {
  const oldNames = stickyNames(before);
  const newNames = stickyNames(after);
  // Changing the timeout or the target port resets client affinity.
  const isSameAffinity =
    before?.affinitySeconds === after?.affinitySeconds &&
    before?.target?.port === after?.target?.port;
  const isRetained = (backend: string): boolean =>
    isSameAffinity &&
    oldNames.get(backend) !== undefined &&
    oldNames.get(backend) === newNames.get(backend);
  const lines = before ? [`flush chain ${table} ${before.name}`] : [];
  for (const [backend, name] of oldNames) {
    if (isRetained(backend)) continue;
    lines.push(
      `flush chain ${table} ${name}`,
      `delete chain ${table} ${name}`,
      `delete set ${table} ${name}`,
    );
  }
  if (after === undefined) return before ? [...lines, `delete chain ${table} ${before.name}`] : [];
  for (const [backend, name] of newNames) {
    if (!isRetained(backend)) lines.push(...stickyScript(table, name, backend, after));
  }
  if (before === undefined) lines.push(`add chain ${table} ${after.name}`);
  return [
    ...lines,
    ...selectionRules(after).map((rule) => `add rule ${table} ${after.name} ${rule}`),
  ];
}

/** Maps each backend to the name of its affinity chain and client set. Empty without affinity. */
function stickyNames(chain: BalancedChain | undefined): ReadonlyMap<string, string> {
  if (chain === undefined || chain.affinitySeconds === 0) return new Map();
  return new Map(
    chain.backends.map((backend) => [backend, `${chain.name}_${backend.replace(/[.:]/g, "_")}`]),
  );
}

function stickyScript(
  table: string,
  name: string,
  backend: string,
  { affinitySeconds, target }: BalancedChain,
): readonly string[] {
  const [type, source] = isIpv6(backend) ? ["ipv6_addr", "ip6 saddr"] : ["ipv4_addr", "ip saddr"];
  return [
    `add set ${table} ${name} { type ${type}; flags dynamic, timeout; timeout ${affinitySeconds}s; }`,
    `add chain ${table} ${name}`,
    `add rule ${table} ${name} update @${name} { ${source} }`,
    `add rule ${table} ${name} ${dnatRule(isIpv6(backend), backend, target)}`,
  ];
}

function selectionRules(chain: BalancedChain): readonly string[] {
  const sticky = stickyNames(chain);
  const families = [false, true].map((ipv6) =>
    chain.backends.filter((each) => isIpv6(each) === ipv6),
  );
  const affinityRules = [...sticky].map(
    ([backend, name]) => `${isIpv6(backend) ? "ip6" : "ip"} saddr @${name} goto ${name}`,
  );
  const choices = families.flatMap((backends, at) => {
    if (backends.length === 0) return [];
    const ipv6 = at === 1;
    if (sticky.size === 0) {
      // The kernel needs quadratic time to create many maps, and most services have one task.
      const to = backends.length === 1 ? backends.join() : roundRobin(backends, (each) => each);
      return [dnatRule(ipv6, to, chain.target)];
    }
    const chosen = roundRobin(backends, (each) => `goto ${sticky.get(each) ?? ""}`, "vmap");
    return [`meta nfproto ${ipv6 ? "ipv6" : "ipv4"} ${chosen}`];
  });
  return [...(chain.firstRules ?? []), ...affinityRules, ...choices];
}

function roundRobin(
  backends: readonly string[],
  value: (each: string) => string,
  map = "map",
): string {
  const elements = backends.map((each, at) => `${at} : ${value(each)}`).join(", ");
  return `numgen inc mod ${backends.length} ${map} { ${elements} }`;
}

function dnatRule(ipv6: boolean, to: string, target: BalancedChain["target"]): string {
  const family = ipv6 ? "ip6" : "ip";
  if (target === undefined) return `dnat ${family} to ${to}`;
  const host = ipv6 && !to.startsWith("numgen") ? `[${to}]` : to;
  return `meta l4proto ${target.protocol} dnat ${family} to ${host} : ${target.port}`;
}
