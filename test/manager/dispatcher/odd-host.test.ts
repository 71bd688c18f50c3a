import test from "ava";
import { findOddHost } from "../../../src/manager/dispatcher/core/odd-host.ts";
import type { Symptom } from "../../../src/model/node/symptoms.ts";

const BLOCKED = { kind: "pathBlocked", subject: "UDP 4789", detail: "" } as const;

/** "a:bc" is a node that does not reach b and c. */
function find(text: string, withData = "", unfitId?: string): ReturnType<typeof findOddHost> {
  const reports = text.split(" ").map((each): [string, Symptom[]] => {
    const [id = "", peers] = each.split(":");
    return [id, peers ? [{ ...BLOCKED, peerIds: peers.split("") }] : []];
  });
  return findOddHost({
    reports: new Map(reports),
    hasData: (id) => withData.includes(id),
    unfitId,
  });
}

const CASES: readonly [title: string, reports: string, withData: string, odd?: string][] = [
  ["two witnesses name a node, even one with data", "a:c b:c c", "c", "c"],
  ["one witness names no node", "a:c b c", ""],
  ["a node that reaches no other suspects itself", "a b c:ab", "c", "c"],
  ["of two nodes apart, the first yields if the second has data", "a:b b:a c", "b", "a"],
  ["of two nodes apart, the second yields if the first has data", "a:b b:a c", "a", "b"],
  ["of two nodes apart with data, neither yields", "a:b b:a c", "ab"],
  ["if all paths fail, no node is odd", "a:bc b:ac c:ab", "a"],
  ["equal halves have no odd node", "a:cd b:cd c:ab d:ab", ""],
  ["the witness of two sick nodes is not named", "a:de b:de c:de d e", "de", "d"],
  ["nodes that cannot report are not named, and do not count", "a:xy b:xy c:x", ""],
  ["a cluster of two gathers at its data", "a:b b:a", "a", "b"],
  ["a cluster of two without data stays as it is", "a:b b:a", ""],
];

for (const [title, reports, withData, odd] of CASES)
  test(`odd host: ${title}`, (t) => void t.is(find(reports, withData)?.nodeId, odd));

test("odd host: the unfit node stays the odd one while its last path recovers", (t) => {
  t.is(find("a:c b c:a", "c", "c")?.nodeId, "c");
});

test("odd host: its symptoms list the peers from the reports of both ends", (t) => {
  t.deepEqual(find("a b:c c:a")?.symptoms, [{ ...BLOCKED, peerIds: ["a", "b"] }]);
});
