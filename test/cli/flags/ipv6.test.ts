import test from "ava";
import { parseExtraHost, parseIp } from "../../../src/cli/flags/extra-host.ts";
import { load } from "../../features/compose/core/support.ts";

test("--dns and --host: malformed and unreachable link-local addresses are refused", (t) => {
  const addresses = ["fd00::1", "fe80::1%eth0", "FE80::1", "fd00::1::2"];

  t.deepEqual(
    addresses.filter((each) => parseIp(each).ok),
    ["fd00::1", "fe80::1%eth0"],
  );
  t.deepEqual(
    addresses.filter((each) => parseExtraHost(`db:[${each}]`).ok),
    ["fd00::1"],
  );
});

test("ports: a single IPv6 address is accepted, with a warning that names it", (t) => {
  for (const port of ['"[::1]:8080:80"', '{target: 80, host_ip: "fd00::1"}']) {
    const { errors, warnings } = load([`services: {web: {image: nginx, ports: [${port}]}}`]);
    t.deepEqual(errors, []);
    t.regex(JSON.stringify(warnings), /::1/);
  }
});
