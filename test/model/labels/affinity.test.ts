import test from "ava";
import {
  makeAnnotations,
  makeService,
  makeServiceSpec,
} from "../../../src/model/generated/types.ts";
import { affinitySeconds } from "../../../src/model/labels/service-options.ts";

function secondsOf(text: string): number {
  const annotations = makeAnnotations({ labels: { "skein.affinity": text } });
  return affinitySeconds(makeService({ spec: makeServiceSpec({ annotations }) }));
}

test("affinitySeconds: rounds up, and stays within the longest timeout that nft accepts", (t) => {
  t.deepEqual(["0", "1ms", "10m"].map(secondsOf), [0, 1, 600]);
  t.deepEqual(["87600h", `${"9".repeat(400)}h`].map(secondsOf), [99_999_999, 99_999_999]);
});
