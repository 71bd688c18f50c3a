import test from "ava";
import { lossDuring } from "../../../src/manager/volumes/core/losses.ts";
import { makeDataLoss } from "../../../src/model/generated/types.ts";

test("lossDuring: a return to a time before a loss brings its writes back", (t) => {
  const first = makeDataLoss({ fromMs: 10, toMs: 50 });
  const second = makeDataLoss({ fromMs: 40, toMs: 70 });

  t.is(lossDuring([first], 5, 20), first);
  t.is(lossDuring([first], 5, 10), undefined);
  t.is(lossDuring([first], 55, 60), undefined);
  t.is(lossDuring([first, second], 20, 30), undefined);
  t.is(lossDuring([first, second], 55, 60), second);
  t.is(lossDuring([first, makeDataLoss({ fromMs: 60, toMs: 70 })], 20, 30), first);
});
