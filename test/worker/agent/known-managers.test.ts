import test from "ava";
import * as fc from "fast-check";
import { Prng } from "../../../src/base/prng.ts";
import { makePeer, makeWeightedPeer } from "../../../src/model/generated/types.ts";
import type { WeightedPeer } from "../../../src/model/generated/types.ts";
import { KnownManagers } from "../../../src/worker/agent/known-managers.ts";
import { holds } from "../../support/properties.ts";

function peers(...addresses: readonly string[]): readonly WeightedPeer[] {
  return addresses.map((addr) =>
    makeWeightedPeer({ peer: makePeer({ nodeId: `id of ${addr}`, addr }), weight: 10 }),
  );
}

/** Counts how often each manager comes first in 1000 draws. */
function picks(managers: KnownManagers, justTried?: string): Map<string | undefined, number> {
  const prng = new Prng(1);
  const counts = new Map<string | undefined, number>();
  for (let draw = 0; draw < 1000; draw++) {
    const [picked] = managers.order(prng, justTried);
    counts.set(picked, (counts.get(picked) ?? 0) + 1);
  }
  return counts;
}

test("KnownManagers: the order is empty without managers", (t) => {
  t.deepEqual(new KnownManagers([]).order(new Prng(1), undefined), []);
});

test("KnownManagers: equal managers are picked about equally often", (t) => {
  const counts = picks(new KnownManagers(["a", "b", "c"]));

  for (const address of ["a", "b", "c"]) t.true((counts.get(address) ?? 0) > 250);
});

test("KnownManagers: a failing manager is rarely picked until it recovers", (t) => {
  const managers = new KnownManagers(["a", "b", "c"]);
  managers.observe("a", "success");
  managers.observe("b", "failure");
  managers.observe("c", "success");
  t.true((picks(managers).get("b") ?? 0) < 10);

  for (let times = 0; times < 10; times++) managers.observe("b", "success");
  t.true((picks(managers).get("b") ?? 0) > 250);
});

test("KnownManagers: the last manager tried comes first only if it is the only one", (t) => {
  const managers = new KnownManagers(["a", "b"]);
  managers.observe("b", "failure");

  t.deepEqual([...picks(managers, "a").keys()], ["b"]);
  t.deepEqual([...picks(new KnownManagers(["a"]), "a").keys()], ["a"]);
});

test("KnownManagers: replace adopts a new list and ignores an empty one", (t) => {
  const managers = new KnownManagers(["seed", "b"]);

  t.true(managers.replace(peers("b", "c")));
  t.deepEqual(managers.addresses, ["b", "c"]);
  t.false(managers.replace(peers("c", "b")));
  t.false(managers.replace([]));
  t.deepEqual(managers.addresses, ["b", "c"]);
});

test("KnownManagers: weights stay finite for any sequence of observations", async (t) => {
  const observations = fc.array(fc.constantFrom("success" as const, "failure" as const));
  await holds(
    t,
    fc.property(observations, (history) => {
      const managers = new KnownManagers(["a", "b"]);
      for (const outcome of history) managers.observe("a", outcome);
      return managers.order(new Prng(1), undefined).length === 2;
    }),
  );
});
