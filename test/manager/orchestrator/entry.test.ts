import test from "ava";
import { entryCandidates } from "../../../src/manager/orchestrator/entry/candidates.ts";
import {
  MAX_ENTRY_NODES,
  addressesIn,
  nextEntryList,
} from "../../../src/manager/orchestrator/entry/next-list.ts";
import { validateNodeLabels } from "../../../src/manager/validation/validate-entry.ts";
import {
  makeEngineDescription,
  makeNodeDescription,
  NodeRole,
  NodeStatus_State,
  type EntryList,
  type Node,
} from "../../../src/model/generated/types.ts";
import { withFinding } from "../../../src/model/node/findings.ts";
import { node } from "../../support/build.ts";

function host(id: string, addr: string, options: Parameters<typeof node>[1] = {}): Node {
  const built = node(id, options);
  const role = id.startsWith("m") ? NodeRole.MANAGER : NodeRole.WORKER;
  return { ...built, role, status: { ...built.status, addr } };
}

function candidatesOf(nodes: readonly Node[], stored: EntryList) {
  const [services, tasks] = [{ byName: () => undefined }, { ofService: () => [] }];
  return entryCandidates({ nodes: { all: () => nodes }, services, tasks }, stored);
}

/** Returns the addresses after each state of the nodes has lasted. */
function addressesAfter(...states: readonly (readonly Node[])[]): string {
  const list = states.reduce<EntryList>(
    (before, nodes) => nextEntryList(before, candidatesOf(nodes, before), () => Infinity).list,
    { nodes: [], isCopy: false },
  );
  return addressesIn(list).join(" ");
}

const entry = (value: string) => ({ labels: { "skein.entry": value } });

test("entry list: a private address is left out beside a label's or a manager's public one", (t) => {
  const lan = host("w1", "10.0.0.2");
  t.is(addressesAfter([host("m1", "10.0.0.1"), lan]), "10.0.0.1 10.0.0.2");
  t.is(addressesAfter([host("m1", "203.0.113.1"), lan]), "203.0.113.1");
  t.is(addressesAfter([host("w0", "10.0.0.1", entry("203.0.113.1")), lan]), "203.0.113.1");
  t.is(addressesAfter([host("w0", "203.0.113.1"), lan]), "203.0.113.1 10.0.0.2");
});

test("entry list: new hosts with private addresses do not replace a lost public list", (t) => {
  const lost = [host("m1", "10.0.0.1", entry("203.0.113.1"))];
  t.is(addressesAfter(lost, [host("m2", "10.0.0.2")]), "203.0.113.1");
  t.is(addressesAfter(lost, [host("m2", "203.0.113.2")]), "203.0.113.2");
  t.is(addressesAfter(lost, [host("m2", "10.0.0.2", entry("10.0.0.2"))]), "10.0.0.2");
  t.is(addressesAfter(lost, [host("m1", "10.0.0.1")]), "10.0.0.1");
});

test("entry list: loopback addresses, invalid labels and duplicates are left out", (t) => {
  const nodes = [
    host("w1", "127.0.0.1"),
    host("w2", "203.0.113.2", entry("example.org")),
    ...["w3", "w4"].map((id) => host(id, "203.0.113.3")),
  ];
  t.is(addressesAfter(nodes), "203.0.113.3");
});

test("entry list: a node that has not registered with a new leader neither leaves nor joins", (t) => {
  const unknown = { state: NodeStatus_State.UNKNOWN };
  const ready = [host("w1", "10.0.0.1"), host("w2", "10.0.0.2")];
  const later = [host("w1", "10.0.0.1", unknown), ready[1]!, host("w3", "10.0.0.3", unknown)];
  t.is(addressesAfter(ready, later), "10.0.0.1 10.0.0.2");
});

test("entry list: a withdrawn node takes the place of the last one if that fails", (t) => {
  const withdrawn = host("w1", "10.0.0.1", { labels: { "skein.entry.withdrawn": "true" } });
  const down = host("w2", "10.0.0.2", { state: NodeStatus_State.DOWN });
  t.is(addressesAfter([withdrawn, host("w2", "10.0.0.2")]), "10.0.0.2");
  t.is(addressesAfter([withdrawn, host("w2", "10.0.0.2")], [withdrawn, down]), "10.0.0.1");
});

test("entry list: at its limit, it keeps the nodes that it has", (t) => {
  const full = Array.from({ length: MAX_ENTRY_NODES }, (_, at) => host(`w${at}`, `10.0.1.${at}`));
  t.is(addressesAfter(full, [host("a", "10.0.0.1"), ...full]), addressesAfter(full));
});

test("entry label: a new invalid value is refused, and a stored one blocks no update", (t) => {
  const five = "192.0.2.1,192.0.2.2,192.0.2.3,192.0.2.4,192.0.2.5";
  for (const value of ["", "on", "example.org", "0.0.0.0", "::1", "192.0.2.0/24", five]) {
    const labelled = node("n1", entry(value));
    t.throws(() => validateNodeLabels(labelled.spec, node("n1")), {
      message: /label skein.entry=.*: it must be off, or up to 4 IP addresses/,
    });
    t.notThrows(() => validateNodeLabels(labelled.spec, labelled));
  }
});

test("entry list: an unfit node leaves it, unless no other node serves", (t) => {
  const [first, second] = [host("w1", "10.0.0.1"), host("w2", "10.0.0.2")];
  const description = makeNodeDescription({ engine: makeEngineDescription() });
  const symptoms = [{ kind: "engineHangs", subject: "", detail: "" }] as const;
  const unfit = withFinding({ ...first, description }, { verdict: "unfit", sinceMs: 0, symptoms });
  const down = { ...second, status: { ...second.status, state: NodeStatus_State.DOWN } };
  t.is(addressesAfter([first, second], [unfit, second]), "10.0.0.2");
  t.is(addressesAfter([unfit, second], [unfit, down]), "10.0.0.1");
});

test("entry list: recorded public addresses count once all managers have one, but not in a copy", (t) => {
  const recorded = (id: string, last: number): Node =>
    host(id, `10.0.0.${last}`, { labels: { "skein.public-address": `203.0.113.${last}` } });
  const [first, second, older] = [recorded("m1", 1), recorded("w2", 2), host("m3", "10.0.0.3")];
  t.is(addressesAfter([first, second]), "203.0.113.1 203.0.113.2");
  t.is(addressesAfter([older], [older, second]), "10.0.0.3 10.0.0.2");
  t.is(addressesAfter([first], [first, older]), "203.0.113.1");
  t.is(candidatesOf([first], { nodes: [], isCopy: true })[0]?.obstacle, "copy");
});
