import test from "ava";
import { SubnetBitmap } from "../../../src/manager/allocator/subnet-bitmap.ts";
import { makeIPAMConfig } from "../../../src/model/generated/types.ts";

test("SubnetBitmap: skips the network, gateway, reserved and broadcast addresses", (t) => {
  const config = { subnet: "10.0.0.0/29", gateway: "10.0.0.1", reserved: { router: "10.0.0.3" } };
  const bitmap = SubnetBitmap.of(makeIPAMConfig(config))!;

  const taken = Array.from({ length: 8 }).flatMap(() => bitmap.takeNext() ?? []);

  t.deepEqual(taken.toSorted(), ["10.0.0.2/29", "10.0.0.4/29", "10.0.0.5/29", "10.0.0.6/29"]);
});
