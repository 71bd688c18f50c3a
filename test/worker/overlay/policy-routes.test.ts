import test from "ava";
import { makeOverlayChange } from "../../../src/model/generated/types.ts";
import { planPolicy, sharedSubnets } from "../../../src/worker/overlay/firewall/policy-routes.ts";
import { planNetwork } from "../../../src/worker/overlay/network-plan.ts";
import { OverlayPlan } from "../../../src/worker/overlay/overlay-plan.ts";
import type { HostRoute } from "../../../src/worker/overlay/subnet-conflict.ts";
import { endpoint, network, peer } from "../network/machine.ts";

const DUAL = planNetwork(
  { ...network(1), subnets: ["10.0.1.0/24", "fd00:1::/64"], gateways: ["10.0.1.2", "fd00:1::2"] },
  "n1",
);
const DEFAULTS = ["0.0.0.0/0", "::/0"].map((subnet) => ({ subnet, device: "wan" }));
const ON_BRIDGE = ["7564001 10.0.1.0/24 skb4098", "7564002 10.0.1.11/32 skb4098"];

const CASES: Readonly<Record<string, [routes: readonly HostRoute[], expected: string[]]>> = {
  "a subnet without another route needs nothing": [[{ subnet: "10.1.0.0/16", device: "lan" }], []],
  "a default route counts only for IPv4": [DEFAULTS, [...ON_BRIDGE, "7564003 10.0.1.0/24 wan"]],
  "the longest prefix wins, then the lowest metric": [
    [
      ...DEFAULTS,
      { subnet: "10.0.0.0/16", device: "backup", metric: 20 },
      { subnet: "10.0.0.0/16", device: "lan", metric: 10 },
    ],
    [...ON_BRIDGE, "7564003 10.0.1.0/24 lan"],
  ],
  "a narrower route stays in effect": [
    [...DEFAULTS, { subnet: "10.0.1.0/25", device: "lan" }],
    ["7564001 10.0.1.0/24 skb4098"],
  ],
  "a route of another table is not copied": [
    [{ subnet: "10.0.0.0/16", device: "tailscale0", table: "52" }],
    ["7564001 10.0.1.0/24 skb4098"],
  ],
  "a wider IPv6 route is kept": [
    [{ subnet: "fd00::/8", device: "vpn" }],
    ["7564001 fd00:1::/64 skb4098", "7564002 fd00:1::b/128 skb4098", "7564003 fd00:1::/64 vpn"],
  ],
};

for (const [title, [routes, expected]] of Object.entries(CASES)) {
  test(`planPolicy: ${title}`, (t) => {
    const policy = planPolicy(sharedSubnets([DUAL], routes), () => ["10.0.1.11", "fd00:1::b"]);

    t.deepEqual(
      policy.routes.map(({ table, subnet, device }) => `${table} ${subnet} ${device}`),
      expected,
    );
    t.is(policy.rules.length > 0, expected.length > 0);
  });
}

test("UsedAddresses: an address is released with its last owner", (t) => {
  const plan = new OverlayPlan("n1");
  const apply = (change: Parameters<typeof makeOverlayChange>[0]): string[] => {
    plan.apply(makeOverlayChange(change));
    return plan.addresses.takeChanges().map(({ address, isUsed }) => `${address} ${isUsed}`);
  };
  const successor = { ...endpoint(1, 2, "n1"), addresses: endpoint(1, 1).addresses };

  t.deepEqual(
    apply({ networks: [network(1)], peers: [peer(1, "n2")], endpoints: [endpoint(1, 1)] }),
    ["10.0.1.252 true", "10.0.1.11 true"],
  );
  t.deepEqual(apply({ endpoints: [successor, endpoint(1, 1, "n2", false)] }), []);
  t.deepEqual(apply({ removedEndpoints: ["net1/task1"] }), []);
  t.deepEqual(apply({ removedEndpoints: ["net1/task2"] }), ["10.0.1.11 false"]);
  t.deepEqual(plan.addresses.on("net1"), ["10.0.1.252"]);
});
