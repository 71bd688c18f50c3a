import test from "ava";
import { SubnetBitmap } from "../../../src/manager/allocator/subnet-bitmap.ts";
import { makeIPAMConfig } from "../../../src/model/generated/types.ts";

test("SubnetBitmap: skips the network, gateway, reserved and broadcast addresses", (t) => {
  const config = { subnet: "10.0.0.0/29", gateway: "10.0.0.1", reserved: { router: "10.0.0.3" } };
  const bitmap = SubnetBitmap.of(makeIPAMConfig(config))!;

  const taken = Array.from({ length: 8 }).flatMap(() => bitmap.takeNext() ?? []);

  t.deepEqual(taken.toSorted(), ["10.0.0.2/29", "10.0.0.4/29", "10.0.0.5/29", "10.0.0.6/29"]);
  t.is(bitmap.inSubnet("10.0.0.7"), undefined);
});

test("SubnetBitmap: allocates from a range far into a large subnet", (t) => {
  for (const [subnet, range, first, fixed] of [
    ["fd00::/64", "fd00::1:0:0:0/80", "fd00::1:0:0:0/64", "fd00::5/64"],
    ["10.0.0.0/8", "10.200.0.0/24", "10.200.0.0/8", "10.0.0.5/8"],
  ] as const) {
    const bitmap = SubnetBitmap.of(makeIPAMConfig({ subnet, range }));
    t.is(bitmap?.takeNext(), first);
    t.is(bitmap?.inSubnet(subnet), undefined);
    t.is(bitmap?.inSubnet(fixed), fixed);
    bitmap?.takeFixed(fixed);
    t.true(bitmap?.isTaken(fixed));
  }
});
