import * as fc from "fast-check";
import test from "ava";
import { SubnetComparison } from "../../../src/worker/overlay/subnet-conflict.ts";
import { holds } from "../../support/properties.ts";

const NOTHING = { vital: [], managers: [], nodes: [], routes: [] };
const dns = (address: string): { address: string; role: string } => ({ address, role: "a DNS" });
const route = (subnet: string): { subnet: string; device: string } => ({ subnet, device: "eth1" });

for (const [title, subnets, surroundings, expected] of [
  [
    "an address outside the subnet",
    ["10.0.1.0/24"],
    { vital: ["10.0.2.1", "::1"].map(dns) },
    undefined,
  ],
  [
    "an address inside the subnet",
    ["10.0.0.0/24"],
    { vital: [dns("10.0.0.7")], nodes: ["10.0.0.1"], routes: [route("10.0.0.0/24")] },
    { cutsOff: true, reason: "subnet 10.0.0.0/24 contains 10.0.0.7, a DNS" },
  ],
  [
    "an IPv6 address in the second subnet",
    ["10.0.0.0/24", "fd00::/64"],
    { vital: [dns("fd00::7")] },
    { cutsOff: true, reason: "subnet fd00::/64 contains fd00::7, a DNS" },
  ],
  [
    "half of the managers",
    ["10.0.0.0/24"],
    { managers: ["10.0.0.7", "10.0.1.7"] },
    { cutsOff: true, reason: "subnet 10.0.0.0/24 contains 10.0.0.7, a manager" },
  ],
  [
    "one of three managers",
    ["10.0.0.0/24"],
    { managers: ["10.0.0.7", "10.0.1.7", "10.0.1.8"] },
    { cutsOff: false, reason: "subnet 10.0.0.0/24 contains 10.0.0.7, a manager" },
  ],
  [
    "another node",
    ["10.0.0.0/24"],
    { nodes: ["10.0.0.7"], managers: ["10.0.1.7"] },
    { cutsOff: false, reason: "subnet 10.0.0.0/24 contains 10.0.0.7, another node" },
  ],
  [
    "wider and default routes",
    ["10.0.0.0/24"],
    { routes: ["10.0.0.0/8", "0.0.0.0/0", "::/0"].map(route) },
    undefined,
  ],
  [
    "a narrower route",
    ["10.0.0.0/24"],
    { routes: [route("10.0.0.128/25")] },
    { cutsOff: false, reason: "subnet 10.0.0.0/24 contains the route 10.0.0.128/25 of eth1" },
  ],
  [
    "an equal route",
    ["10.0.0.0/24"],
    { routes: [route("10.0.0.0/24")] },
    { cutsOff: false, reason: "subnet 10.0.0.0/24 contains the route 10.0.0.0/24 of eth1" },
  ],
  [
    "invalid addresses as no conflict",
    ["10.0.0.0/24", "x"],
    { vital: [dns("")], managers: ["host"], nodes: [""], routes: [route("x/8")] },
    undefined,
  ],
] as const) {
  test(`SubnetComparison: classifies ${title}`, (t) => {
    const comparison = new SubnetComparison({ ...NOTHING, ...surroundings });
    t.deepEqual(comparison.conflictOf(subnets), expected);
  });
}

/** Only 16 addresses, so that overlaps are frequent. */
const HOSTS = Array.from({ length: 16 }, (_, at) => at);
const subnet = fc
  .record({ bits: fc.integer({ min: 0, max: 4 }), at: fc.nat(15) })
  .map(({ bits, at }) => ({ bits, first: at - (at % 2 ** (4 - bits)) }));
type Subnet = typeof subnet extends fc.Arbitrary<infer T> ? T : never;
const textOf = ({ first, bits }: Subnet): string => `10.0.0.${first}/${28 + bits}`;
const contains = ({ first, bits }: Subnet, host: number): boolean =>
  host >= first && host < first + 2 ** (4 - bits);

/** Returns the devices of the most specific routes to a host, joined by "or" on a tie. */
function devicesTo(host: number, routes: readonly (Subnet & { device: string })[]): string {
  const matching = routes.filter((route) => contains(route, host));
  const most = Math.max(...matching.map(({ bits }) => bits));
  const best = matching.filter(({ bits }) => bits === most).map(({ device }) => device);
  return [...new Set(best)].join(" or ");
}

test("SubnetComparison: conflicts agree with a model of longest-prefix routing", async (t) => {
  const scene = fc.record({
    bridge: subnet,
    others: fc.array(subnet, { maxLength: 3 }),
    vital: fc.array(fc.nat(15), { maxLength: 1 }),
    managers: fc.array(fc.nat(15), { maxLength: 2 }),
    nodes: fc.array(fc.nat(15), { maxLength: 1 }),
  });
  await holds(
    t,
    fc.property(scene, ({ bridge, others, vital, managers, nodes }) => {
      const addressOf = (host: number): string => `10.0.0.${host}`;
      const comparison = new SubnetComparison({
        vital: vital.map(addressOf).map(dns),
        managers: managers.map(addressOf),
        nodes: nodes.map(addressOf),
        routes: others.map(textOf).map(route),
      });
      const before = others.map((each) => ({ ...each, device: "eth1" }));
      const after = [...before, { ...bridge, device: "bridge" }];
      const isWhole = HOSTS.every(
        (host) => !contains(bridge, host) || devicesTo(host, after) === "bridge",
      );
      const isReached = (host: number): boolean =>
        devicesTo(host, after) === devicesTo(host, before);
      const isFree = isWhole && [...vital, ...managers, ...nodes].every(isReached);
      t.is(comparison.conflictOf([textOf(bridge)]) === undefined, isFree);
    }),
    2_000,
  );
});
