import test from "ava";
import {
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  makeNodeStatus,
} from "../../src/model/generated/types.ts";
import { dataPathAddressOf } from "../../src/model/labels/data-path.ts";
import {
  forcedAddresses,
  resolveAddresses,
  sourceAddressFor,
  type MachineAddress,
} from "../../src/node/addresses/resolve.ts";
import { isBehindNat, resolveDataPath, withDataPath } from "../../src/node/addresses/data-path.ts";
import { temporaryAddresses } from "../../src/node/addresses/machine.ts";
import { parseRemoteAddress } from "../../src/node/addresses/notation.ts";

const on = (name: string, address: string, internal = false): MachineAddress => ({
  interface: name,
  address,
  family: address.includes(":") ? "IPv6" : "IPv4",
  internal,
});
const LOOPBACK = on("lo", "127.0.0.1", true);
const ONE = [LOOPBACK, on("eth0", "192.0.2.7"), on("eth0", "fe80::1")];
const TWO = [...ONE, on("eth1", "198.51.100.9")];
const DUAL = [...ONE, on("eth0", "fd00::7")];
const IPV6 = [
  LOOPBACK,
  on("eth0", "fe80::1"),
  on("eth0", "fd00::7"),
  on("eth0", "169.254.3.4"),
  on("docker0", "172.17.0.1"),
  on("skb4096", "10.0.0.2"),
];

const RESOLVED: readonly (readonly [string, string, readonly MachineAddress[], string, string])[] =
  [
    ["0.0.0.0:2377", "", ONE, "0.0.0.0:2377", "192.0.2.7:2377"],
    ["0.0.0.0", "", ONE, "0.0.0.0:2377", "192.0.2.7:2377"],
    ["192.0.2.7:4000", "", TWO, "192.0.2.7:4000", "192.0.2.7:4000"],
    ["0.0.0.0:4000", "198.51.100.9", TWO, "0.0.0.0:4000", "198.51.100.9:4000"],
    ["0.0.0.0:2377", "eth1:5000", TWO, "0.0.0.0:2377", "198.51.100.9:5000"],
    ["eth0", "", TWO, "192.0.2.7:2377", "192.0.2.7:2377"],
    ["127.0.0.3:2377", "127.0.0.3", ONE, "127.0.0.3:2377", "127.0.0.3:2377"],
    ["0.0.0.0", "", DUAL.concat(LOOPBACK), "0.0.0.0:2377", "192.0.2.7:2377"],
    ["0.0.0.0", "", IPV6, "0.0.0.0:2377", "[fd00::7]:2377"],
    ["0.0.0.0", "eth0", IPV6.slice(0, 3), "0.0.0.0:2377", "[fd00::7]:2377"],
    ["[0::0]", "FD00:0:0::07", DUAL, "[::]:2377", "[fd00::7]:2377"],
    ["tcp://:4000", "::ffff:192.0.2.7", ONE, "0.0.0.0:4000", "192.0.2.7:4000"],
    ["[::1]:2377", "[fd00::2]:2377", ONE, "[::1]:2377", "[fd00::2]:2377"],
  ];
for (const [listen, advertise, machine, wantedListen, wantedAdvertise] of RESOLVED) {
  test(`resolveAddresses: listen "${listen}", advertise "${advertise}" on a machine with ${machine.length} addresses`, (t) => {
    t.deepEqual(resolveAddresses(listen, advertise, machine), {
      listen: wantedListen,
      advertise: wantedAdvertise,
    });
  });
}

const REFUSED: readonly (readonly [string, string, readonly MachineAddress[], RegExp])[] = [
  ["", "", ONE, /invalid ListenAddr/],
  [
    "0.0.0.0:2377",
    "",
    TWO,
    /multiple addresses on different interfaces \(192\.0\.2\.7 on eth0 and 198/,
  ],
  ["0.0.0.0:2377", "", [LOOPBACK], /could not find the system's IP address/],
  ["0.0.0.0:2377", "0.0.0.0", ONE, /advertise address must be a non-zero IP/],
  ["no address", "", ONE, /could not parse listen address no address/],
  ["wlan7", "", ONE, /listen address must be an IP address or network interface/],
  ["0.0.0.0:2377", "wlan7", ONE, /advertise address must be a non-zero IP/],
  ["0.0.0.0", "fd00::2::3", DUAL, /advertise address must be/],
  ["0.0.0.0", "0:0::0", DUAL, /advertise address must be/],
  ["0.0.0.0", "fd00::7:2377", DUAL, /as in \[fd00::7\]:2377/],
  ["0.0.0.0", "fe80::1%eth0", DUAL, /link-local/],
  ["[FE80::1]:2377", "", DUAL, /link-local/],
  ["0.0.0.0", "", [...IPV6, on("eth0", "fd00::8")], /on interface eth0 \(fd00::7 and fd00::8\)/],
  ["0.0.0.0:99999", "", ONE, /must be from 1 to 65535/],
];
for (const [listen, advertise, machine, message] of REFUSED) {
  test(`resolveAddresses: refuses listen "${listen}", advertise "${advertise}" on a machine with ${machine.length} addresses`, (t) => {
    t.throws(() => resolveAddresses(listen, advertise, machine), { message });
  });
}

test("resolveAddresses: a joining node with several addresses advertises the one that routes to its managers", (t) => {
  const advertised = (machine: readonly MachineAddress[]): string | undefined =>
    resolveAddresses("0.0.0.0:4000", "", machine, "198.51.100.9").advertise;

  t.is(advertised(TWO), "198.51.100.9:4000");
  t.is(advertised(ONE), "192.0.2.7:4000");
});

test("resolveAddresses: ignores Docker's bridges", (t) => {
  const bridges = ["docker0", "docker_gwbridge", "br-0123456789ab"];
  const machine = [...bridges.map((name, at) => on(name, `172.${17 + at}.0.1`)), ...ONE];

  t.is(resolveAddresses("0.0.0.0:2377", "", machine).advertise, "192.0.2.7:2377");
});

test("sourceAddressFor: uses the first manager that has a route", async (t) => {
  const broadcast = "255.255.255.255:2377"; // Refused by the kernel.
  t.is(await sourceAddressFor([broadcast, "127.0.0.1:2377"]), "127.0.0.1");
  t.is(await sourceAddressFor([]), undefined);
});

test("resolveAddresses: a node that joins by IPv6 advertises its stable IPv6 address", (t) => {
  t.is(resolveAddresses("0.0.0.0", "", DUAL, "fd00::7").advertise, "[fd00::7]:2377");
  t.is(resolveAddresses("0.0.0.0", "eth0", DUAL, "fd00::7").advertise, "[fd00::7]:2377");
  t.is(resolveAddresses("0.0.0.0", "", DUAL, "fd00::abcd").advertise, "[fd00::7]:2377");
  const twoPrefixes = [on("eth0", "2001:db8::7"), ...DUAL];
  t.is(resolveAddresses("0.0.0.0", "", twoPrefixes, "fd00::abcd").advertise, "[fd00::7]:2377");
  const table =
    "fd000000000000000000000000000007 02 40 00 80 eth0\nfd00000000000000000000000000abcd 02 40 00 01 eth0\n";
  t.deepEqual(temporaryAddresses(table), ["fd00::abcd"]);
});

test("parseRemoteAddress: the port defaults to 2377, and malformed addresses are refused", (t) => {
  t.deepEqual(
    ["m1", "m1:", "tcp://192.0.2.7", "FD00:0::7", "[fd00::7]", "[fd00::7]:9"].map(
      parseRemoteAddress,
    ),
    ["m1:2377", "m1:2377", "192.0.2.7:2377", "[fd00::7]:2377", "[fd00::7]:2377", "[fd00::7]:9"],
  );
  for (const text of [
    "",
    "a b",
    "m1:x",
    "m1:0",
    "300.1.1.1",
    "fd00::2::3",
    "[fe80::1%eth0]:2377",
  ]) {
    t.throws(() => parseRemoteAddress(text), { code: "invalidArgument" }, text);
  }
});

test("data path: a node reports an explicit address always, and the default only while it has it", (t) => {
  const recorded = (text: string | undefined, advertise: string): string => {
    const bare = makeNodeDescription({ engine: makeEngineDescription() });
    const description = withDataPath(bare, resolveDataPath(text, advertise, TWO), TWO);
    return dataPathAddressOf(
      makeNode({ description, status: makeNodeStatus({ addr: "FD00:0::1" }) }),
    );
  };

  t.is(recorded(undefined, "192.0.2.7:2377"), "192.0.2.7");
  t.is(recorded(undefined, "192.0.2.99:2377"), "fd00::1");
  t.is(recorded("eth1", "192.0.2.7:2377"), "198.51.100.9");
  t.is(recorded("203.0.113.1", "192.0.2.7:2377"), "203.0.113.1");
  t.true(isBehindNat(resolveDataPath("203.0.113.1", "", TWO), TWO));
  t.false(isBehindNat(resolveDataPath("eth1", "", TWO), TWO));
  for (const text of ["0.0.0.0", "192.0.2.7:4789", "wlan7"]) {
    t.throws(() => recorded(text, ""), { message: /^data path address must be a non-zero IP/ });
  }
});

test("forcedAddresses: a new listen address applies without an advertise address", (t) => {
  const current = { listenAddress: "10.0.0.1:4000", advertiseAddress: "192.0.2.1:4000" };
  const forced = (listen: string): unknown => forcedAddresses(listen, "", current);
  for (const kept of ["", "0.0.0.0:2377", "0.0.0.0", "10.0.0.1:4000"])
    t.is(forced(kept), undefined);
  t.deepEqual(forced("0.0.0.0:5000"), { listen: "0.0.0.0:5000", advertise: "192.0.2.1:5000" });
  t.deepEqual(forced("10.0.0.2"), { listen: "10.0.0.2:2377", advertise: "10.0.0.2:2377" });
});

test("resolveAddresses: with a global and a unique local prefix, init takes the local one and join follows the route", (t) => {
  const machine = [on("eth0", "2001:db8::7"), on("eth0", "fd00::7")];
  for (const [listen, advertise] of [
    ["::", ""],
    ["::", "eth0"],
    ["eth0", ""],
  ] as const) {
    t.is(resolveAddresses(listen, advertise, machine).advertise, "[fd00::7]:2377");
    t.is(
      resolveAddresses(listen, advertise, machine, "2001:db8::abcd").advertise,
      "[2001:db8::7]:2377",
    );
  }
  t.throws(() => resolveAddresses("::", "", [...machine, on("eth1", "2001:db8:1::7")]), {
    message: /different interfaces/,
  });
});

test("data path: an interface name resolves to the advertised IP version and prefix", (t) => {
  const machine = [...DUAL, on("eth0", "2001:db8::7")];

  t.is(resolveDataPath("eth0", "[2001:db8::7]:2377", machine).address, "2001:db8::7");
  t.is(resolveDataPath("eth0", "192.0.2.7:2377", machine).address, "192.0.2.7");
});

test("resolveAddresses: a listen interface resolves to the advertised address", (t) => {
  const machine = [...DUAL, on("eth0", "2001:db8::7")];
  for (const advertise of ["[2001:db8::7]:2377", "[fd00::7]:2377", "192.0.2.7:2377"])
    t.deepEqual(resolveAddresses("eth0", advertise, machine), { listen: advertise, advertise });
});

test("resolveAddresses: an IPv6 host skips guest bridges and DHCP fallback addresses", (t) => {
  const machine = [...IPV6, on("virbr0", "192.168.122.1"), on("podman0", "10.88.0.1")];
  t.is(resolveAddresses("::", "", machine).advertise, "[fd00::7]:2377");
  t.is(resolveAddresses("::", "eth0", machine).advertise, "[fd00::7]:2377");
  t.is(resolveAddresses("::", "", machine, "192.168.122.1").advertise, "192.168.122.1:2377");
  t.throws(() => resolveAddresses("::", "ff02::1", machine), { message: /multicast/ });
});
