import test from "ava";
import { addressChange } from "../../src/node/addresses/address-change.ts";
import type { MachineAddress } from "../../src/node/addresses/machine.ts";
import {
  formatNodeState,
  parseNodeState,
  type NodeState,
} from "../../src/node/state/state-file.ts";

const JOINED: NodeState = {
  version: 1,
  phase: "member",
  nodeId: "node",
  clusterId: "cluster",
  listenAddress: "0.0.0.0:2377",
  advertiseAddress: "10.0.0.1:2377",
  dataPath: { address: "10.0.0.1", isExplicit: false },
  managers: [],
};

/** Applies one set of addresses after the other, each written as `eth0=10.0.0.1 wg0=…`. */
function after(initial: Partial<NodeState>, ...machines: readonly string[]): NodeState {
  return machines.reduce<NodeState>(
    (state, text) => {
      const machine = text.split(" ").map((pair): MachineAddress => {
        const [name = "", address = ""] = pair.split("=");
        const family = address.includes(":") ? "IPv6" : "IPv4";
        return { interface: name, address, family, internal: name === "lo" };
      });
      const next = { ...state, ...addressChange(state, machine) };
      return parseNodeState(formatNodeState(next), "state.json");
    },
    { ...JOINED, ...initial },
  );
}

test("addressChange: the advertised, listen and tunnel addresses follow their interface", (t) => {
  const machines = ["eth0=10.0.0.1 eth1=10.1.0.1", "eth0=10.0.0.7 eth0=fd00::1 eth1=10.1.0.1"];
  t.like(after({ listenAddress: "10.0.0.1:4000" }, ...machines), {
    advertiseAddress: "10.0.0.7:2377",
    listenAddress: "10.0.0.7:4000",
    dataPath: { address: "10.0.0.7", isExplicit: false },
  });
  const dataPath = { address: "10.1.0.1", isExplicit: true };
  t.like(after({ dataPath }, ...machines), { listenAddress: "0.0.0.0:2377", dataPath });
});

test("addressChange: a global IPv6 address follows a new prefix", (t) => {
  const state = after(
    { advertiseAddress: "[2001:db8:1::1]:2377" },
    "eth0=2001:db8:1::1",
    "eth0=fe80::1 eth0=fd00::1 eth0=2001:db8:2::1",
  );
  t.is(state.advertiseAddress, "[2001:db8:2::1]:2377");
});

for (const [situation, ...machines] of [
  ["behind a NAT", "eth0=192.168.0.1", "eth0=192.168.0.2"],
  ["while its interface is down", "wg0=10.0.0.1 eth0=10.9.0.1", "eth0=10.9.0.1"],
  ["while the interface still has it", "eth0=10.0.0.1", "eth0=10.0.0.2 eth0=10.0.0.1"],
  ["if there are two candidates", "eth0=10.0.0.1", "eth0=10.0.0.2 eth0=10.0.0.3"],
  ["if only a public one is left", "eth0=10.0.0.1 eth0=192.0.2.1", "eth0=192.0.2.1"],
  ["after a failed DHCP request", "eth0=10.0.0.1", "eth0=169.254.3.4"],
  [
    "once the machine has it again",
    "eth0=10.0.0.1",
    "eth0=10.0.0.2",
    "eth0=10.0.0.2 eth0=10.0.0.1",
  ],
] as const) {
  test(`addressChange: the original address is advertised ${situation}`, (t) => {
    t.is(after({}, ...machines).advertiseAddress, JOINED.advertiseAddress);
  });
}

test("addressChange: an address set by --force-new-cluster is not replaced by an earlier one", (t) => {
  const moved = after({}, "eth0=10.0.0.1", "eth0=10.0.0.2");
  const forced = { ...moved, advertiseAddress: "172.16.0.1:2377" };
  t.is(after(forced, "eth0=10.0.0.1").advertiseAddress, "172.16.0.1:2377");
});

test("state file: an advertisedInterface without an address is rejected", (t) => {
  const text = JSON.stringify({ ...JOINED, advertisedInterface: { name: "eth0" } });
  t.throws(() => parseNodeState(text, "state.json"), { message: /"advertisedInterface"/ });
});
