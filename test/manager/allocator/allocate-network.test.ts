import test from "ava";
import {
  makeCluster,
  makeDriver,
  makeIPAMConfig,
  makeIPAMOptions,
  makeNode,
  makeNodeDescription,
  makeNodeStatus,
  type Network,
} from "../../../src/model/generated/types.ts";
import { VXLAN_IDS_OPTION } from "../../../src/model/overlay-options.ts";
import { allocateNetwork } from "../../../src/manager/allocator/allocate-network.ts";
import { unallocatedNetwork } from "./scene.ts";

const CLUSTER = makeCluster({ id: "c1", defaultAddressPool: ["10.20.0.0/22"], subnetSize: 24 });

function allocate(network: Network, others: readonly Network[] = [], cluster = CLUSTER): Network {
  const result = allocateNetwork(network, others, cluster, []);
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

function refusal(network: Network, others: readonly Network[] = []): string {
  const result = allocateNetwork(network, others, CLUSTER, []);
  return result.ok ? "" : result.error;
}

function subnetsOf({ ipam }: Network): readonly string[] {
  return ipam?.configs.map(({ subnet, gateway }) => `${subnet} ${gateway}`) ?? [];
}

test("allocateNetwork: assigns consecutive subnets and VXLAN ids in Docker's format", (t) => {
  const a = allocate(unallocatedNetwork("a"));
  const b = allocate(unallocatedNetwork("b"), [a]);

  t.deepEqual(subnetsOf(a), ["10.20.0.0/24 10.20.0.1"]);
  t.deepEqual(subnetsOf(b), ["10.20.1.0/24 10.20.1.1"]);
  t.is(a.ipam?.driver?.name, "default");
  t.deepEqual(a.driverState, { name: "overlay", options: { [VXLAN_IDS_OPTION]: "4096" } });
  t.is(b.driverState?.options[VXLAN_IDS_OPTION], "4097");
});

test("allocateNetwork: uses Swarm's default pool if the cluster has none", (t) => {
  const a = allocate(unallocatedNetwork("a"), [], makeCluster({ id: "c" }));
  t.deepEqual(subnetsOf(a), ["10.0.0.0/24 10.0.0.1"]);
});

test("allocateNetwork: skips manually assigned subnets", (t) => {
  const chosen = allocate(unallocatedNetwork("chosen", ["10.20.0.128/25"]));
  const wide = allocate(unallocatedNetwork("wide", ["10.20.2.0/23"]), [chosen]);
  t.deepEqual(subnetsOf(allocate(unallocatedNetwork("a"), [chosen, wide])), [
    "10.20.1.0/24 10.20.1.1",
  ]);
});

test("allocateNetwork: skips a subnet that contains a node's address, and rejects it if requested", (t) => {
  const nodes = ["10.20.0.7", "10.20.1.255", "192.0.2.1", ""].map((addr, at) =>
    makeNode({
      id: `n${at}`,
      description: makeNodeDescription({ hostname: `h${at}` }),
      status: makeNodeStatus({ addr }),
    }),
  );
  const free = allocateNetwork(unallocatedNetwork("a"), [], CLUSTER, nodes);
  t.deepEqual(free.ok && subnetsOf(free.value), ["10.20.2.0/24 10.20.2.1"]);
  t.deepEqual(allocateNetwork(unallocatedNetwork("b", ["192.0.0.0/16"]), [], CLUSTER, nodes), {
    ok: false,
    error:
      "ipam configuration: subnet 192.0.0.0/16 contains the address 192.0.2.1 of node h2, which would be cut off: " +
      "choose another subnet",
  });
});

test("allocateNetwork: the error for an exhausted pool names the pool and a remedy", (t) => {
  const all = ["10.20.0.0/24", "10.20.1.0/24", "10.20.2.0/23"].map((subnet, at) =>
    allocate(unallocatedNetwork(`n${at}`, [subnet])),
  );
  t.is(
    refusal(unallocatedNetwork("late"), all),
    "no subnet is free in the cluster's address pools (10.20.0.0/22): remove networks, or specify a subnet",
  );
});

test("allocateNetwork: a dual-stack network gets an IPv4 subnet and a unique local IPv6 subnet", (t) => {
  const dual = allocate(unallocatedNetwork("dual", [], { ipv6Enabled: true }));
  const [v4, v6] = subnetsOf(dual);
  t.is(v4, "10.20.0.0/24 10.20.0.1");
  t.regex(v6 ?? "", /^fd[0-9a-f]{2}:[0-9a-f:]+::\/64 fd[0-9a-f:]+::1$/);
  const other = allocate(unallocatedNetwork("other", [], { ipv6Enabled: true }), [dual]);
  t.not(subnetsOf(other)[1], v6);
  t.is(dual.driverState?.options[VXLAN_IDS_OPTION], "4096", "one id for each IPv4 subnet");
  const explicit = allocate(
    unallocatedNetwork("asked", ["2001:db8:1::/64"], { ipv6Enabled: true }),
  );
  t.deepEqual(subnetsOf(explicit), ["10.20.0.0/24 10.20.0.1", "2001:db8:1::/64 2001:db8:1::1"]);
});

test("allocateNetwork: accepts a valid IPAM config and names the invalid value otherwise", (t) => {
  const a = allocate(unallocatedNetwork("a", ["10.50.0.0/16"]));
  const config = { subnet: "10.60.0.0/24", gateway: "10.60.0.254", range: "10.60.0.64/26" };
  const configs = [makeIPAMConfig(config)];
  const custom = allocate(unallocatedNetwork("own", [], { ipam: makeIPAMOptions({ configs }) }));
  t.like(custom.ipam?.configs[0], config);

  const errorFor = (fields: Partial<(typeof configs)[0]>): string => {
    const ipam = makeIPAMOptions({ configs: [makeIPAMConfig(fields)] });
    return refusal(unallocatedNetwork("bad", [], { ipam }), [a]);
  };
  t.is(errorFor({ subnet: "10.1.2" }), "ipam configuration: invalid subnet 10.1.2");
  t.is(
    errorFor({ subnet: "10.50.7.0/24" }),
    "ipam configuration: subnet 10.50.7.0/24 overlaps with 10.50.0.0/16 of a",
  );
  t.regex(errorFor({ subnet: "10.1.2.0/30" }), /too small/);
  t.regex(
    errorFor({ subnet: "10.1.2.0/24", gateway: "10.1.3.1" }),
    /address 10.1.3.1 is not in subnet/,
  );
  t.regex(
    errorFor({ subnet: "10.1.2.0/24", range: "10.1.3.0/26" }),
    /range 10.1.3.0\/26 is not in/,
  );
  const driverConfig = makeDriver({ options: { [VXLAN_IDS_OPTION]: "4096" } });
  t.is(
    refusal(unallocatedNetwork("b", [], { driverConfig }), [a]),
    "VXLAN id 4096 is in use by network a",
  );
});

test("allocateNetwork: a node-local network gets no subnet or VXLAN id", (t) => {
  const host = allocate(
    unallocatedNetwork("host", [], { driverConfig: makeDriver({ name: "host" }) }),
  );
  t.deepEqual(subnetsOf(host), []);
  t.deepEqual(host.driverState, { name: "host", options: {} });
});

test("allocateNetwork: an automatic subnet avoids a trusted proxy's address, but not a wide range", (t) => {
  const trusting = (ranges: string): readonly string[] => {
    const annotations = {
      ...CLUSTER.spec.annotations,
      labels: { "skein.proxy.trusted-proxies": ranges },
    };
    return subnetsOf(
      allocate(unallocatedNetwork("a"), [], { ...CLUSTER, spec: { ...CLUSTER.spec, annotations } }),
    );
  };

  t.deepEqual(trusting("10.20.0.7"), ["10.20.1.0/24 10.20.1.1"]);
  t.deepEqual(trusting("10.0.0.0/8"), ["10.20.0.0/24 10.20.0.1"]);
});

test("allocateNetwork: an automatic IPv6 subnet avoids a trusted proxy's address too", (t) => {
  const trusting = (ranges: string): string | undefined => {
    const labels = { "skein.proxy.trusted-proxies": ranges };
    const spec = { ...CLUSTER.spec, annotations: { ...CLUSTER.spec.annotations, labels } };
    const cluster = { ...CLUSTER, spec, defaultAddressPool: ["10.20.0.0/16", "fd00:1::/48"] };
    const network = unallocatedNetwork("a");
    const dual = { ...network, spec: { ...network.spec, ipv6Enabled: true } };
    return subnetsOf(allocate(dual, [], cluster))
      .at(-1)
      ?.split(" ")[0];
  };

  t.is(trusting("fd00:1::7"), "fd00:1:0:1::/64");
  t.is(trusting("fd00:1::/64"), "fd00:1:0:1::/64");
  t.is(trusting("fd00::/8"), "fd00:1::/64");
});
