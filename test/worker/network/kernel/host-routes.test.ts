import test from "ava";
import { parseRoutes } from "../../../../src/worker/network/kernel/host-routes.ts";

test("parseRoutes: returns unicast routes with all next hops and skips other types", (t) => {
  // Output format of iproute2 6.1.
  const text = `[
    {"dst":"default","gateway":"192.0.2.1","dev":"eth0","flags":[]},
    {"dst":"10.8.0.0/16","table":"52","dev":"tailscale0","flags":[]},
    {"dst":"10.9.0.7","dev":"cali1","scope":"link","flags":[]},
    {"dst":"10.10.0.0/16","flags":[],"nexthops":[
      {"gateway":"192.0.2.3","dev":"eth0","weight":1,"flags":[]},
      {"via":{"family":"inet6","host":"fe80::1"},"dev":"eth1","weight":1,"flags":[]}]},
    {"type":"local","dst":"192.0.2.2","dev":"eth0","table":"local","flags":[]},
    {"type":"blackhole","dst":"10.11.0.0/16","flags":[]},
    {"dst":"fd00::7","dev":"eth0","metric":256,"flags":[],"pref":"medium"},
    {"dst":"default","gateway":"fd00::1","dev":"eth0","metric":1024,"flags":[],"pref":"medium"}
  ]`;
  t.deepEqual(
    parseRoutes(text).map(({ subnet, device, gateway }) => [subnet, device, gateway]),
    [
      ["0.0.0.0/0", "eth0", "192.0.2.1"],
      ["10.8.0.0/16", "tailscale0", undefined],
      ["10.9.0.7/32", "cali1", undefined],
      ["10.10.0.0/16", "eth0", "192.0.2.3"],
      ["10.10.0.0/16", "eth1", "fe80::1"],
      ["fd00::7/128", "eth0", undefined],
      ["::/0", "eth0", "fd00::1"],
    ],
  );
});
