import test from "ava";
import {
  hasEngineRules,
  outboundTable,
} from "../../../src/worker/overlay/firewall/firewall-rules.ts";
import { planNetwork } from "../../../src/worker/overlay/network-plan.ts";
import { LOCAL_NODE, Machine, network } from "./machine.ts";

const DEFAULTS = { usesIptables: true, masqueradesDefaultBridge: true };
const NETWORKS = [network(1), { ...network(2), internal: true }];

function outboundOf({ host }: Machine): string {
  return JSON.stringify(host.host.listing(outboundTable(LOCAL_NODE)) ?? "");
}

test("FlushedFirewall: masquerades and reports exactly while the engine's rules are gone", async (t) => {
  const machine = new Machine();
  const { host, sim, networks } = machine;
  machine.engineFirewall = DEFAULTS;
  host.engineRules = "present";
  await machine.send({ complete: true, networks: NETWORKS });
  await sim.advance(20_000);
  t.is(outboundOf(machine), '""');

  host.engineRules = "missing";
  await sim.advance(20_000);
  t.regex(outboundOf(machine), /ip saddr 10\.0\.1\.0\/24 oifname != \S+ masquerade/);
  t.regex(outboundOf(machine), /docker0/);
  t.notRegex(outboundOf(machine), /10\.0\.2\.0/);
  const findings = await sim.finish(networks.check("net1", new AbortController().signal));
  t.regex(findings.find(({ ok }) => !ok)?.detail ?? "", /systemctl restart docker/);

  await machine.send({ complete: true });
  await sim.advance(20_000);
  host.engineRules = "present";
  await sim.advance(20_000);
  t.false(networks.isFirewallFlushed, "also on a node that has no networks left");
  t.is(outboundOf(machine), '""');
  await machine.stop();
});

test("FlushedFirewall: only rules that the engine should have count as flushed", async (t) => {
  const off = { ...DEFAULTS, usesIptables: false };
  for (const [settings, first, then, isFlushed] of [
    [DEFAULTS, "missing", "missing", true],
    [DEFAULTS, "unseen", "unseen", false],
    [DEFAULTS, "present", "unseen", true],
    [off, "missing", "missing", false],
    [off, "present", "missing", false],
    [undefined, "missing", "missing", false],
    [undefined, "present", "missing", true],
  ] as const) {
    const machine = new Machine();
    machine.engineFirewall = settings;
    machine.host.engineRules = first;
    await machine.send({ complete: true, networks: NETWORKS });
    await machine.sim.advance(1_000);
    machine.host.engineRules = then;
    await machine.sim.advance(20_000);
    const actual = [machine.networks.isFirewallFlushed, outboundOf(machine).includes("masquerade")];
    t.deepEqual(actual, [isFlushed, isFlushed], JSON.stringify([settings, first, then]));
    await machine.stop();
  }
});

test("hasEngineRules: needs the engine's chain, and a rule for each bridge with IPv4", (t) => {
  const ipv6Only = { ...network(2), subnets: ["fd02::/64"], gateways: ["fd02::2/64"] };
  const plans = [network(1), ipv6Only].flatMap((each) => planNetwork(each, LOCAL_NODE) ?? []);
  for (const rule of [
    "-A DOCKER-ISOLATION-STAGE-1 -i skb4098 ! -o skb4098 -j DOCKER-ISOLATION-STAGE-2",
    "-A DOCKER-FORWARD -i skb4098 -j ACCEPT",
    "-A FORWARD -i skb4098 ! -o skb4098 -j ACCEPT",
  ])
    t.true(hasEngineRules(`-N DOCKER\n${rule}\n`, plans));
  t.false(hasEngineRules("-N DOCKER\n-A DOCKER-USER -i skb4098 -j DROP\n", plans));
  t.false(hasEngineRules("-P FORWARD ACCEPT\n", []));
});
