import test from "ava";
import { containerScript } from "../../../src/worker/overlay/container-rules.ts";

function dnatRules(backends: readonly string[]): readonly string[] {
  const service = { networkId: "net", serviceId: "web", chain: "web", affinitySeconds: 0 };
  const script = containerScript([{ ...service, addresses: ["10.0.1.2", "fd00::2"], backends }]);
  return script.flatMap((line) => /dnat .*/.exec(line) ?? []);
}

test("containerScript: an address family with one backend needs no map", (t) => {
  t.deepEqual(dnatRules(["10.0.1.5", "10.0.1.6", "fd00::5"]), [
    "dnat ip to numgen inc mod 2 map { 0 : 10.0.1.5, 1 : 10.0.1.6 }",
    "dnat ip6 to fd00::5",
  ]);
});
