import test from "ava";
import { memoize } from "../../../src/base/object/memoize.ts";

test("memoize: computes once for each argument, also a result such as 0 or undefined", (t) => {
  let calls = 0;
  const valueOf = memoize(({ value }: { readonly value: unknown }) => {
    calls++;
    return value;
  });
  const keys = [{ value: 0 }, { value: undefined }, { value: "a" }];

  t.deepEqual([...keys, ...keys].map(valueOf), [0, undefined, "a", 0, undefined, "a"]);
  t.is(calls, 3);
});
