import test from "ava";
import * as fc from "fast-check";
import { Heap } from "../../src/scheduler/heap.ts";
import { holds } from "../support/properties.ts";

test("Heap: pops in ascending order after construction, push and sinkTop", async (t) => {
  await holds(
    t,
    fc.property(fc.array(fc.nat()), fc.array(fc.nat()), fc.nat(), (initial, pushed, increase) => {
      const items = initial.map((value) => ({ value }));
      const heap = new Heap<{ value: number }>((left, right) => left.value < right.value, items);
      for (const value of pushed) heap.push({ value });
      const top = heap.peek();
      if (top) {
        top.value += increase;
        heap.sinkTop();
      }
      const expected = [...initial, ...pushed].sort((left, right) => left - right);
      if (expected.length > 0) expected[0]! += increase;
      expected.sort((left, right) => left - right);

      const actual = [];
      while (heap.size > 0) actual.push(heap.pop()!.value);
      t.deepEqual(actual, expected);
    }),
  );
});
