import test from "ava";
import { RulesSync } from "../../src/worker/network/sync/rules-sync.ts";
import { SimKernel } from "../simulator/kernel.ts";
import { Machine, container } from "../worker/network/machine.ts";
import { WireGuardSync } from "../../src/worker/network/sync/wireguard-sync.ts";

test("compat: RulesSync.apply takes a plan without serviceAt", async (t) => {
  const machine = new Machine();
  const task = container("c1", 11, 1);
  machine.host.startContainer(task);
  const kernel = new SimKernel(machine.host, machine.sim.process("caller"));
  const rules = new RulesSync(kernel, { add: () => undefined } as never);
  rules.put("c1", task);
  const plan = { meshNetwork: { id: "net1" }, balancers: () => [] };
  await machine.sim.finish(rules.apply(plan as never, [], new AbortController().signal));

  t.true(rules.isApplied("c1"));
  await machine.stop();
});

test("compat: WireGuardSync needs no clock", async (t) => {
  const machine = new Machine();
  const caller = machine.sim.process("caller");
  const kernel = new SimKernel(machine.host, caller);
  const sync = new WireGuardSync({ kernel, entropy: caller.entropy, nodeId: "n9" } as never);
  const plan = { device: "skwn9", inside: "fd00::9", port: 4790, tunnelPort: 4788, peers: [] };
  const underlay = { links: [], underlayMtu: 1500, local: undefined };

  t.true(await machine.sim.finish(sync.sync(plan, underlay, new AbortController().signal)));
  await machine.stop();
});
