import test from "ava";
import { checkAddresses } from "../../../src/api/networks/ipam-check.ts";
import { makeIPAMConfig, type IPAMConfig } from "../../../src/model/generated/types.ts";

const errorFor = (config: Partial<IPAMConfig>): string | undefined => {
  try {
    checkAddresses([makeIPAMConfig(config)]);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
};
const subnet = "10.9.0.0/24";

test("ipam: accepts consistent and empty configs", (t) => {
  t.is(errorFor({}), undefined);
  t.is(errorFor({ subnet, range: "10.9.0.128/25", gateway: "10.9.0.1" }), undefined);
  t.is(
    errorFor({ subnet: "fd00::/64", gateway: "fd00::1", reserved: { a: "fd00::2" } }),
    undefined,
  );
});

test("ipam: rejects invalid configs with Docker's messages", (t) => {
  const head = "invalid network config:\n";
  for (const [config, text] of [
    [{ subnet: "nonsense" }, "invalid subnet nonsense: invalid CIDR block notation"],
    [{ subnet: "10.9.0.5/24" }, "invalid subnet 10.9.0.5/24: it should be 10.9.0.0/24"],
    [{ subnet, range: "x" }, "invalid ip-range x: invalid CIDR block notation"],
    [{ subnet, range: "fd00::/80" }, "invalid ip-range fd00::/80: parent subnet is an IPv4 block"],
    [{ subnet, range: "10.9.0.5/25" }, "invalid ip-range 10.9.0.5/25: it should be 10.9.0.0/25"],
    [
      { subnet, range: "10.8.0.0/25" },
      "invalid ip-range 10.8.0.0/25: parent subnet 10.9.0.0/24 doesn't contain ip-range",
    ],
    [
      { subnet, gateway: "10.8.0.1" },
      "invalid gateway 10.8.0.1: parent subnet 10.9.0.0/24 doesn't contain this address",
    ],
    [{ subnet, gateway: "fd00::1" }, "invalid gateway fd00::1: parent subnet is an IPv4 block"],
    [{ subnet, reserved: { a: "x" } }, "invalid auxiliary address a: invalid address"],
  ] as const) {
    t.is(errorFor(config), head + text);
  }
});

test("ipam: reports all problems in one error", (t) => {
  t.is(
    errorFor({ subnet, gateway: "x", reserved: { a: "y" } }),
    "invalid network config:\n* invalid gateway x: invalid address\n" +
      "* invalid auxiliary address a: invalid address",
  );
});
