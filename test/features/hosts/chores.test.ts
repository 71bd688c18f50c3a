import test from "ava";
import { parseFacts } from "../../../src/features/hosts/core/host-facts.ts";
import {
  needsLiveRestore,
  withLiveRestore,
} from "../../../src/features/hosts/core/live-restore.ts";
import { planOpenings, type FirewallHost } from "../../../src/features/hosts/core/openings.ts";
import { facts, node } from "./support.ts";

test("withLiveRestore: keeps the other bytes, and leaves an invalid file or a chosen value", (t) => {
  t.is(
    withLiveRestore('{\r\n\t"n": 9007199254740993\r\n}'),
    '{\r\n\t"live-restore": true,\r\n\t"n": 9007199254740993\r\n}',
  );
  for (const text of ["", " \n", "{ }", '{"live-restore":true}'])
    t.deepEqual(JSON.parse(withLiveRestore(text)!), { "live-restore": true });
  for (const text of ["{,}", "[]", "null", "// ours\n{}", '{"live-restore":false}'])
    t.is(withLiveRestore(text), undefined);
});

test("needsLiveRestore: not in swarm mode, and not against a flag or a setting", (t) => {
  const needs = (line: string): boolean =>
    needsLiveRestore(parseFacts(`skein.${line}\nskein.systemd=x\nskein.live.flag=`));
  t.true(needs("engine=inactive  false"));
  t.true(needs("engine="));
  for (const line of [
    "engine=inactive  true",
    "engine=active id false",
    "live.flag=--config-file",
    "live.setting=false",
  ])
    t.false(needs(line));
});

test("planOpenings: admits a translated host by its public address, and no lost node", (t) => {
  const host = (name: string, address: string): FirewallHost => ({
    name,
    login: name,
    address,
    facts: facts(name, { firewall: "ufw", dropsIpv6: true }),
  });
  const added = [
    host("p", "203.0.113.1"),
    { ...host("t", "172.31.0.1"), publicAddress: "198.51.100.1" },
  ];
  const ports = { managerPort: "2377", dataPathPort: 4789, isEncrypted: true };

  const openings = planOpenings(ports, added, [], [node("gone", "lost")]);

  t.deepEqual(
    openings.map(({ summary }) => summary),
    ["198.51.100.1", "203.0.113.1"].map((peer) => `open 2377/tcp, 4790/udp in ufw to ${peer}`),
  );
});
