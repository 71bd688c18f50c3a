import test from "ava";
import { HostKernel } from "../../../../src/worker/network/kernel/host-kernel.ts";
import type { TunnelSpec } from "../../../../src/worker/network/kernel/kernel.ts";
import type { ProgramResult } from "../../../../src/worker/network/kernel/programs.ts";
import { parseFlows } from "../../../../src/worker/network/kernel/tcp-flows.ts";

const NEVER = new AbortController().signal;
const TUNNEL: TunnelSpec = {
  ...{ name: "skv7", vxlanId: 7, port: 4789, bridge: "skb7", mtu: 1450 },
  ...{ local: "192.0.2.1", over: undefined, alias: "skein n1" },
};
/** Ubuntu 24.04's iproute2 prints the word "fan-map" into the JSON of a VXLAN interface. */
const FAN_MAP = '[{"ifname":"skv7","linkinfo":{"info_kind":"vxlan","info_data":{"id":7fan-map }}}]';

const printing = (stdout: string): ProgramResult => ({ code: 0, stdout, stderr: "" });
const failing = (code: number, stderr: string): ProgramResult => ({ code, stdout: "", stderr });

/** A kernel whose programs answer from `results`, by the start of their command line. */
function kernelWith(results: Readonly<Record<string, ProgramResult>>): HostKernel {
  return new HostKernel(async (argv) => {
    const [, result] =
      Object.entries(results).find(([key]) => argv.join(" ").startsWith(key)) ?? [];
    return result ?? printing(argv.includes("-j") ? "[]" : "");
  });
}

function ubuntu(tunnelIndex = 3): Record<string, ProgramResult> {
  const tunnel = `{"ifindex":${tunnelIndex},"ifname":"skv7","master":"skb7"}`;
  return {
    "ip -j -d": printing(FAN_MAP),
    "ip -j address show": printing(`[{"ifname":"lo"},{"ifname":"skb7"},${tunnel}]`),
    "ip -j link show type bridge": printing('[{},{"ifname":"skb7"},{}]'),
    "ip -j link show type vxlan": printing(`[{},{},${tunnel}]`),
    "ip -j link show": printing('[{"ifname":"skv7","ifalias":"skein n1"}]'),
    "bridge -j -d link show": printing('[{"ifname":"skv7","learning":true}]'),
  };
}

test("HostKernel: lists bridges and tunnels although ip -d prints invalid JSON", async (t) => {
  t.like(await kernelWith(ubuntu()).links(NEVER), [
    { name: "lo", kind: "other" },
    { name: "skb7", kind: "bridge" },
    { name: "skv7", kind: "vxlan", alias: "skein n1", isLearning: true, vxlanId: undefined },
  ]);
});

test("HostKernel: knows an adopted tunnel's settings until the tunnel is replaced", async (t) => {
  const results = ubuntu();
  const kernel = kernelWith(results);

  t.true(await kernel.adoptTunnel(TUNNEL, NEVER));
  t.like((await kernel.links(NEVER))[2], { vxlanId: 7, port: 4789, local: "192.0.2.1" });
  Object.assign(results, ubuntu(4));
  t.is((await kernel.links(NEVER))[2]?.vxlanId, undefined);
});

test("HostKernel: only the kernel's refusal means that a tunnel cannot be adopted", async (t) => {
  const adopt = (result: ProgramResult): Promise<boolean> =>
    kernelWith({ "ip link set": result }).adoptTunnel(TUNNEL, NEVER);

  t.false(await adopt(failing(2, "Error: Cannot change VNI.")));
  await t.throwsAsync(adopt(failing(128, "")), { code: "unavailable" });
});

test("HostKernel: the error for a VXLAN id in use names the id and the fix", async (t) => {
  const refusal = failing(2, "Error: A VXLAN device with the specified VNI already exists.");

  await t.throwsAsync(kernelWith({ "ip link add": refusal }).putTunnel(TUNNEL, NEVER), {
    message: /^Another interface uses VXLAN id 7 on port 4789: find it with/,
  });
});

const WIREGUARD = { "wg show": printing("private\tpublic\t4790\toff\n") };
const READERS: Readonly<Record<string, (kernel: HostKernel) => Promise<unknown>>> = {
  "ip -j address show": (kernel) => kernel.links(NEVER),
  "ip -j link show type bridge": (kernel) => kernel.links(NEVER),
  "ip -j link show type vxlan": (kernel) => kernel.links(NEVER),
  "bridge -j -d link show": (kernel) => kernel.links(NEVER),
  "ip -j route show table all": (kernel) => kernel.routes(NEVER),
  "ip -j route show default": (kernel) => kernel.underlayMtu(undefined, NEVER),
  "ip -6 -j route": (kernel) => kernel.keepAdvertisedRoutes(NEVER),
  "bridge -j fdb": (kernel) => kernel.entries("skv7", NEVER),
  "ip -j neigh": (kernel) => kernel.entries("skv7", NEVER),
  "ip -j link": (kernel) => kernel.replaceMac("host", "a", "b", NEVER),
  "ip -j address": (kernel) => kernel.setMtu("host", [], 1400, NEVER),
  "wg show": (kernel) => kernel.wireGuard.look("skwn1", NEVER),
  "ip -6 -j address": (kernel) => kernel.wireGuard.look("skwn1", NEVER),
};

for (const [command, read] of Object.entries(READERS)) {
  test(`HostKernel: a crash or unreadable output of '${command}' is an error`, async (t) => {
    const intact = { ...ubuntu(), ...WIREGUARD };
    await t.notThrowsAsync(read(kernelWith(intact)));

    for (const result of [failing(128, ""), ...[FAN_MAP, "", "{}"].map(printing)]) {
      const kernel = kernelWith({ [command]: result, ...intact, ...{ [command]: result } });
      await t.throwsAsync(read(kernel), { code: "unavailable" }, JSON.stringify(result));
    }
  });
}

test("HostKernel: a missing WireGuard interface is not an error", async (t) => {
  for (const cause of ["No such device", "Protocol not supported"]) {
    const kernel = kernelWith({ "wg show": failing(1, `Unable to access interface: ${cause}`) });
    t.is(await kernel.wireGuard.look("skwn1", NEVER), undefined);
  }
});

test("HostKernel: lists a forwarding entry that only the tunnel or only the bridge has", async (t) => {
  const listing = [
    { mac: "both", dst: "192.0.2.2", state: "permanent" },
    { mac: "both", master: "skb7", state: "static" },
    { mac: "both", master: "skb7", state: "static", vlan: 1 },
    { mac: "tunnel", dst: "192.0.2.3", state: "permanent" },
    { mac: "tunnel", master: "skb7", state: "" },
    { mac: "bridge", master: "skb7", state: "static" },
    { mac: "port", master: "skb7", state: "permanent" },
  ];
  const kernel = kernelWith({ "bridge -j fdb": printing(JSON.stringify(listing)) });

  const entry = { kind: "forwarding", device: "skv7" };
  t.deepEqual(await kernel.entries("skv7", NEVER), [
    { ...entry, mac: "both", node: "192.0.2.2" },
    { ...entry, mac: "tunnel", node: "192.0.2.3", isFlooded: true },
    { ...entry, mac: "bridge", node: "" },
  ]);
});

test("HostKernel: the entries of all interfaces keep their interface", async (t) => {
  const kernel = kernelWith({
    "bridge -j fdb": printing(
      JSON.stringify([
        { mac: "m", ifname: "skv7", dst: "192.0.2.2", state: "permanent" },
        { mac: "m", ifname: "skv8", master: "skb8", state: "static" },
        { mac: "port", ifname: "veth1", master: "skb7", state: "permanent" },
      ]),
    ),
    "ip -j neigh": printing(JSON.stringify([{ dst: "10.0.1.2", dev: "skv8", lladdr: "m" }])),
  });

  t.deepEqual(await kernel.entries(undefined, NEVER), [
    { kind: "forwarding", device: "skv7", mac: "m", node: "192.0.2.2", isFlooded: true },
    { kind: "forwarding", device: "skv8", mac: "m", node: "" },
    { kind: "neighbour", device: "skv8", address: "10.0.1.2", mac: "m" },
  ]);
});

test("parseFlows: a truncated entry is an error", (t) => {
  t.throws(() => parseFlows("tcp 6 9 ESTABLISHED src=10.0.1.7", new Set()), {
    code: "unavailable",
  });
});

test("HostKernel: addRoutes skips what exists, and reports any other error", async (t) => {
  const exists = "RTNETLINK answers: File exists\nCommand failed -:1\n";
  const add = (result: ProgramResult): Promise<number> =>
    kernelWith({ "ip -4": result }).addRoutes("host", 4, ["route add", "rule add"], NEVER);

  t.is(await add(printing("")), 2);
  t.is(await add(failing(1, exists)), 1);
  await t.throwsAsync(add(failing(1, `${exists}Error: Nexthop has invalid gateway.\n`)), {
    message: /invalid gateway/,
  });
});

test("HostKernel: enableHairpin fails if the bridge rejects it", async (t) => {
  const kernel = kernelWith({
    "ip -j address": printing('[{"link_index":7,"addr_info":[{"local":"10.0.0.5"}]}]'),
    "bridge link set dev if7 hairpin on": failing(255, "Operation not supported"),
  });

  await t.throwsAsync(kernel.enableHairpin("host", ["10.0.0.5"], NEVER), {
    message: /not supported/,
  });
});
