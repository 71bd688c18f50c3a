import { err, ok } from "../../../base/result.ts";
import { canonicalIp } from "../../ip-address.ts";
import type { ValueType } from "./value-types.ts";

const MAX_ADDRESSES = 32;

/** Each is read in its canonical spelling. */
export const FIXED_ADDRESSES: ValueType<readonly string[]> = {
  name: "addresses",
  parse: (text) => {
    const items = text.split(",", MAX_ADDRESSES + 1);
    const addresses = items.flatMap((each) => canonicalIp(each.trim()) ?? []);
    return addresses.length === items.length && items.length <= MAX_ADDRESSES
      ? ok([...new Set(addresses)])
      : err(`expected up to ${MAX_ADDRESSES} IP addresses, such as 172.30.0.53,fd00:30::53`);
  },
  format: (addresses) => addresses.join(","),
};
