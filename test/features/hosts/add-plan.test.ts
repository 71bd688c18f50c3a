import test from "ava";
import { ok } from "../../../src/base/result.ts";
import type { Node, NodeSpec } from "../../../src/cli/engine-api/node.ts";
import { sshArgsOf } from "../../../src/features/hosts/cli/logins.ts";
import {
  addPlanLines,
  addedSpec,
  isNewNodeId,
  oldNodeRefusal,
  planAdd,
  promotedIds,
  type AddRequest,
} from "../../../src/features/hosts/core/add-plan.ts";
import {
  clusterAddressOf,
  parseFacts,
  type HostFacts,
} from "../../../src/features/hosts/core/host-facts.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { META, NEW, PACKAGES, facts, node } from "./support.ts";

const PUBLIC = { addresses: [{ name: "eth0", address: "203.0.113.1" }] };
const LEADER = node("a", "leader");

function plan(
  hosts: readonly HostFacts[],
  nodes: readonly Node[] = [],
  more: Partial<AddRequest> = {},
): string {
  const result = planAdd({
    hosts: hosts.map((each, index) => ({ login: `login${index + 1}`, facts: each })),
    cluster: nodes.length > 0 ? { ...META, ID: "c", Spec: {} } : undefined,
    nodes,
    networks: [],
    packages: PACKAGES,
    ...more,
  });
  return (result.ok ? addPlanLines(result.value) : result.error).join("\n");
}

test("planAdd: promotes only if that gives three managers", (t) => {
  const promoted = (names: string, nodes: readonly Node[] = [], worker = false) =>
    /manager: (.*)/.exec(
      plan(
        names.split(" ").map((name) => facts(name)),
        nodes,
        { worker },
      ),
    )?.[1];
  const added = node("b", "worker", { Labels: { "skein.may-manage": "true" } });

  t.is(promoted("a b"), undefined);
  t.is(promoted("a b c d"), "b, c");
  t.is(promoted("c", [LEADER, added]), "c, b");
  t.is(promoted("c", [LEADER, added], true), undefined);
  t.is(promoted("c", [LEADER, node("b", "worker")]), undefined);
  t.is(promoted("c d", [LEADER, node("b", "follower")]), "c");
  t.is(promoted("c d", [LEADER, node("b", "worker", { Role: "manager" })]), "b, c");
  t.is(promoted("d", [LEADER, node("b", "follower"), node("c", "lost", { Role: "worker" })]), "d");
  t.is(promoted("d", [LEADER, node("b", "follower"), node("c", "lost")]), undefined);
});

test("addPlanLines: names each host whose kernel is too old for the gate", (t) => {
  const { kernelRelease } = parseFacts("skein.kernel=5.15.0-91-generic");
  const text = plan([facts("a", { kernelRelease: "6.8.0" }), facts("b", { kernelRelease })]);

  t.deepEqual(text.match(/^On .+?, Linux \S+/gm), ["On b, Linux 5.15"]);
  t.regex(text, /linux-generic-hwe-22\.04/);
});

test("promotedIds: omits other nodes with the same host name", (t) => {
  const added = node("b", "worker", { Labels: { "skein.may-manage": "true" } });
  const nodes = [
    { ...added, ID: "down", Status: { State: "down" } },
    { ...node("b", "worker"), ID: "by hand" },
    { ...node("b", "worker", { Labels: { "skein.may-manage": "false" } }), ID: "--worker" },
    added,
  ];

  t.deepEqual(promotedIds(nodes, ["b"]), ok(["b"]));
});

test("promotedIds: refuses all if a name has no node, or two", (t) => {
  const added = node("b", "worker", { Labels: { "skein.may-manage": "true" } });

  t.like(promotedIds([added], ["b", "c"]), {
    error: "Cannot promote b and c: each must be one ready node in 'skein node ls'",
  });
  t.false(promotedIds([added, { ...added, ID: "twin" }], ["b"]).ok);
});

test("isNewNodeId: refuses a former ID, a prefix and a name", (t) => {
  const former = "a".repeat(25);
  const fresh = "b".repeat(25);

  t.deepEqual(
    [fresh, former, "aaaa", "host-1", ""].filter((id) => isNewNodeId(id, [former])),
    [fresh],
  );
});

test("addedSpec: --worker lasts until the node is promoted by hand", (t) => {
  const worker = addedSpec({ Labels: { disk: "ssd" } }, "root@b", { worker: true });
  const mayManage = (spec: NodeSpec) => addedSpec(spec, "root@b", {}).Labels?.["skein.may-manage"];

  t.deepEqual(worker.Labels, { disk: "ssd", "skein.may-manage": "false", "skein.ssh": "root@b" });
  t.deepEqual([{}, worker, { ...worker, Role: "manager" }].map(mayManage), [
    "true",
    "false",
    "true",
  ]);
});

test("oldNodeRefusal: names the node that cannot encrypt all networks", (t) => {
  const Engine = { Labels: { [LABELS.encryptSupport.key]: "true" } };
  const current = { ...LEADER, Description: { Engine } };

  t.is(oldNodeRefusal([current]), undefined);
  t.regex(oldNodeRefusal([current, node("b", "worker")])!, /^b: its skeind is too old/);
});

test("planAdd: one public address encrypts a new cluster, unless the flag says otherwise", (t) => {
  t.regex(plan([facts("a")]), /with unencrypted/);
  t.regex(plan([facts("a"), facts("b", PUBLIC)]), /with encrypted/);
  t.regex(plan([facts("a", PUBLIC)], [], { encrypt: false }), /with unencrypted/);
});

test("planAdd: a plain cluster with public addresses grows only with --encrypt=false", (t) => {
  const nodes = [{ ...LEADER, ManagerStatus: { Addr: "203.0.113.2:2377" } }];

  t.regex(plan([facts("b")], nodes), /first run 'skein swarm update --encrypt'/);
  t.regex(plan([facts("b")], nodes, { encrypt: true }), /--encrypt differs/);
  t.regex(plan([facts("b")], nodes, { encrypt: false }), /join$/);
});

test("planAdd: a host with a public login joins a plain cluster only by a private route", (t) => {
  const from = (sourceAddress: string, more: Partial<AddRequest> = {}): string =>
    plan([], [LEADER], {
      hosts: [{ login: "b", facts: facts("b", PUBLIC), sourceAddress }],
      ...more,
    });

  t.regex(from("10.0.0.2"), /^b \(10.0.0.2\).*join$/);
  t.regex(from("203.0.113.1"), /^203.0.113.1 is a public address/);
  t.regex(from("10.0.0.2", { interface: "eth0" }), /^203.0.113.1 is a public address/);
});

test("planAdd: installs the newest package of the architecture, unless the host is complete", (t) => {
  const installed = { hasSkein: true, hasDocker: true, packageVersion: NEW };

  t.regex(plan([facts("a")]), /Docker from apt, install dist\/skein_0.10.0\S+amd64/);
  t.regex(plan([facts("a", { architecture: "arm64" })]), /skein_0.2.0\S+arm64/);
  t.regex(plan([facts("a", installed)]), /: install dist/);
  t.notRegex(plan([facts("a", { ...installed, isPackageComplete: true })]), /install/);
  t.regex(plan([facts("a", { hasSkein: true, hasDocker: true, architecture: "" })]), /: create/);
});

for (const [name, fields, fix] of [
  ["no systemd", { hasSystemd: false }, /without systemd. Use Debian/],
  ["a 32-bit system", { architecture: "armhf" }, /on armhf. Use Debian/],
  ["Docker's swarm mode", { engineState: "active" }, /skein takeover/],
  ["another cluster", { swarm: { NodeID: "x", LocalNodeState: "active" } }, /skein leave/],
  [
    "another cluster's manager",
    { swarm: { NodeID: "x", LocalNodeState: "active", ControlAvailable: true } },
    /manager of another cluster(?!.*leave)/,
  ],
  [
    "a manager that cannot start",
    {
      swarm: { NodeID: "x", LocalNodeState: "error", RemoteManagers: [{ NodeID: "x", Addr: "" }] },
    },
    /manager of another cluster(?!.*leave)/,
  ],
  [
    "a removed manager",
    {
      swarm: {
        NodeID: "x",
        ControlAvailable: true,
        Error: "This node was removed from the swarm.",
      },
    },
    /was removed.*skein leave --force/,
  ],
  ["a locked manager", { swarm: { LocalNodeState: "locked" } }, /swarm unlock/],
  ["a banner", { hasBanner: true }, /bashrc/],
  ["a stopped node", { hasState: true }, /systemctl start skeind/],
  ["the name of a node", { hostname: "a" }, /skein node replace a login2/],
  ["the name of another new host", { hostname: "b" }, /login1 is also called b/],
] as const) {
  test(`planAdd: a host with ${name} is refused with its login and the fix`, (t) => {
    const text = plan([facts("b"), facts("c", fields)], [LEADER]);

    t.regex(text, /^login2: /);
    t.regex(text, fix);
  });
}

test("parseFacts: reports a banner, and prefers IPv4 on the interface of the login", (t) => {
  const found = parseFacts(`Welcome
skein.connection=fd00::9 50000 fd00::1 22
skein.address=eth0 203.0.113.1/32
skein.address=eth1 10.0.0.1/24
skein.address=eth1 fd00::1/64
skein.package=rc  skein  ${NEW} amd64
skein.swarm=`);

  t.like(found, { hasBanner: true, packageVersion: "", swarm: undefined });
  t.is(clusterAddressOf(found), "10.0.0.1");
  t.is(clusterAddressOf(found, "eth0"), "203.0.113.1");
  t.is(clusterAddressOf(found, "eth2"), undefined);
  t.like(parseFacts(`skein.package=iHR skein ${NEW} amd64`), {
    packageVersion: NEW,
    isPackageComplete: false,
  });
});

test("sshArgsOf: refuses options, paths and passwords, and does not repeat a password", (t) => {
  for (const login of [
    "",
    "-v",
    "a b",
    "a/b",
    "a:70000",
    "root:hunter2@a",
    "ssh://root:hunter2@a",
  ]) {
    t.false(sshArgsOf(login).ok);
    t.notRegex(JSON.stringify(sshArgsOf(login)), /hunter2/);
  }
  t.true(sshArgsOf("ops@[fd00::1]:2222").ok);
});

test("planAdd: a host that was added with --worker is not promoted when it is named again", (t) => {
  const Labels = { "skein.may-manage": "false", "skein.ssh": "login1" };
  const nodes = [LEADER, node("b", "worker", { Labels })];
  const hosts = [
    facts("b", { swarm: { NodeID: "b" }, addresses: [{ name: "eth0", address: "10.0.0.1" }] }),
    facts("c"),
  ];

  t.notRegex(plan(hosts, nodes), /Promote/);
  t.regex(plan([...hosts, facts("d")], nodes), /manager: c, d$/);
});

test("planAdd: overlays and hosts never share a subnet", (t) => {
  const IPAM = { Config: [{ Subnet: "10.0.0.0/24" }] };
  const join = (Driver: string) =>
    plan([facts("b")], [LEADER], { networks: [{ Name: "back", Driver, IPAM }] });

  t.regex(plan([facts("a", PUBLIC)]), /networks$/);
  t.regex(plan([facts("a", PUBLIC), facts("b")]), /networks in 10.160.0.0\/12/);
  t.regex(plan([facts("a")], [], { defaultAddrPool: ["10.9.0.0/16"] }), /networks in 10.9.0.0/);
  t.regex(join("overlay"), /login1: its address 10.0.0.9 is in .* network back/);
  t.regex(join("bridge"), /join$/);
});

test("planAdd: a host cannot claim to be a node that is elsewhere", (t) => {
  const claiming = (address: string) =>
    facts("evil", { swarm: { NodeID: "a" }, addresses: [{ name: "eth0", address }] });
  const added = node("a", "leader", { Labels: { "skein.ssh": "root@a.example.org" } });

  t.regex(plan([claiming("10.0.0.9")], [LEADER]), /claims to be node a, which is at 10.0.0.1/);
  t.regex(plan([claiming("10.0.0.1")], [LEADER], { worker: true }), /claims to be node a/);
  t.regex(plan([claiming("10.0.0.1")], [added]), /which is at root@a.example.org/);
  t.regex(plan([claiming("10.0.0.1")], [LEADER]), /claims to be node a/);
});

test("planAdd: a node without a recorded login is recognized by the address that SSH uses", (t) => {
  const host = { login: "root@a", facts: facts("a", { swarm: { NodeID: "a" } }) };
  const planned = (more: object) => plan([], [LEADER], { hosts: [{ ...host, ...more }] });

  t.regex(planned({ loginAddresses: ["10.0.0.1"] }), /already a node/);
  t.regex(planned({ isEntry: true }), /already a node/);
  t.regex(planned({ loginAddresses: ["10.0.0.9"] }), /claims to be node a/);
});
