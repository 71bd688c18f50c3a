import test from "ava";
import { firewallCommands } from "../../../src/worker/overlay/firewall-rules.ts";

const BACK = [{ bridge: "skb1", ingress: false }];
const RULE = "FORWARD -i skb1 -o skb1 -m comment --comment n1 -j ACCEPT";

test("firewallCommands: adds a rule only under a DROP policy without the engine's rules", (t) => {
  t.deepEqual(firewallCommands("-P FORWARD DROP", BACK, "n1"), [`-A ${RULE}`]);
  t.deepEqual(firewallCommands("-P FORWARD ACCEPT", BACK, "n1"), []);
  t.deepEqual(
    firewallCommands("-P FORWARD DROP\n-A DOCKER-FORWARD -i skb1 -j ACCEPT", BACK, "n1"),
    [],
  );
});

test("firewallCommands: keeps needed rules, and removes only this node's unused ones", (t) => {
  const listing = `-P FORWARD DROP\n-A ${RULE}`;
  t.deepEqual(firewallCommands(listing, BACK, "n1"), []);
  t.deepEqual(firewallCommands(listing, [], "n1"), [`-D ${RULE}`]);
  t.deepEqual(firewallCommands(listing, [], "n2"), []);
});
