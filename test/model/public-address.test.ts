import test from "ava";
import { isPublicAddress } from "../../src/model/node/public-address.ts";

test("isPublicAddress: false for LANs, VPNs, local addresses and names", (t) => {
  const open = ["203.0.113.1", "172.32.0.1", "100.128.0.1", "2001:db8::1", "::ffff:203.0.113.1"];
  const ipv4 = ["10.1.2.3", "172.31.0.1", "192.168.0.1", "100.100.1.1", "127.0.0.1", "0.0.0.0"];
  const others = ["::", "::1", "fd7a::1", "fe80::1", "::ffff:10.0.0.1", "", "example.org"];
  t.deepEqual([...open, ...ipv4, ...others].filter(isPublicAddress), open);
});
