import test from "ava";
import * as model from "../../../src/model/generated/types.ts";
import { heldSpec } from "../../../src/model/node/hold.ts";
import type { ClusterFacts, HostFacts } from "../../../src/features/takeover/core/facts.ts";
import { planLines } from "../../../src/features/takeover/core/plan-lines.ts";
import {
  isAllowed,
  planSwitch,
  withHostFacts,
  type Direction,
  type Plan,
} from "../../../src/features/takeover/core/plan.ts";
import { host, hostFacts, runningOn, service, swarm } from "./swarm-facts.ts";
import { bridgeLabels } from "../../../src/model/host-bridge.ts";

const { VOLUME, CLUSTER } = model.Mount_Type;
const named = (name: string, labels = {}) => model.makeAnnotations({ name, labels });
const mounting = (type: model.Mount_Type, source: string) => ({
  mounts: [model.makeMount({ type, source, target: "/data" })],
});
const planAll = (facts: ClusterFacts, direction: Direction = "takeover", nodeId = "m1"): Plan =>
  planSwitch(facts, { direction, nodeId, hosts: "all" });
const planOwn = (facts: ClusterFacts, nodeId: string): Plan =>
  planSwitch(facts, { direction: "takeover", nodeId, hosts: "own" });
const textOf = (plan: Plan): string => planLines(plan).join(" ").replace(/ +/g, " ");
const onW1 = (one: model.Service) => ({ services: [one], tasks: runningOn(one, "w1") });
const withW1 = (change: Partial<model.Node>) => ({
  nodes: [host("m1"), host("w1", "docker", change)],
});

function network(spec: Partial<model.NetworkSpec>, ipamDriver = "default"): model.Network {
  const configs = [model.makeIPAMConfig({ subnet: "10.0.0.0/24" })];
  return model.makeNetwork({
    id: "net",
    spec: model.makeNetworkSpec({ annotations: named("net"), ...spec }),
    driverState: spec.driverConfig,
    ipam: model.makeIPAMOptions({ driver: model.makeDriver({ name: ipamDriver }), configs }),
  });
}

const ENCRYPTED = network({ driverConfig: model.makeDriver({ options: { encrypted: "" } }) });
const MACVLAN = network({ driverConfig: model.makeDriver({ name: "macvlan" }) });
const ATTACHMENT = model.makeTask({
  ...runningOn(service("", 1), "w1")[0]!,
  spec: model.makeTaskSpec({ attachment: model.makeNetworkAttachmentSpec() }),
  networks: [model.makeNetworkAttachment({ network: network({}) })],
});

test("plan: it prints what restarts, moves and is down on each host", (t) => {
  const ports = [model.makePortConfig({ publishedPort: 443 })];
  const web = { ...service("web", 3), endpoint: model.makeEndpoint({ ports }) };
  const [api, db] = [service("api", 3), service("db", 1, mounting(VOLUME, "data"))];
  const tasks = [
    ...runningOn(web, "m1", "w1", "w1"),
    ...runningOn(api, "w1", "w1", "w1"),
    ...runningOn(db, "w1"),
    ATTACHMENT,
  ];
  t.deepEqual(planLines(planAll(swarm({ services: [web, api, db], tasks }))), [
    "Takeover: 2 hosts from Docker to Skein, one at a time in this order.",
    "",
    "m1 (manager, 192.0.2.1)",
    "  restarts      web",
    "  down          no service",
    "  ports closed  443/tcp, on this host only",
    "  quorum        needs the pilot",
    "",
    "w1 (worker, 192.0.2.1)",
    "  restarts      api (2 tasks), db, web (2 tasks)",
    "  moves first   one replica of api, if another host has room",
    "  down          db",
    "  ports closed  443/tcp, on this host only",
    "  reconnects    standalone containers on net",
    "  warning       A prune during the switch would delete the volumes of these services: db.",
    "                Pause any scheduled clean-up of this host.",
    "",
    "The whole swarm",
    "  warning       Rules in DOCKER-USER that match a published port with --dport no longer apply to the",
    "                routing mesh.",
    '                If you restrict ports there, add rules with "-m conntrack --ctorigdstport PORT"',
    "                first.",
    "",
    "Only a host itself knows its standalone containers, its busy ports and the volumes of its images.",
    'To see those too, run "skein takeover host --plan" on it.',
    "Possible, with 2 warnings.",
  ]);
});

test("plan: the asking manager is first in a takeover and last in a hand-back", (t) => {
  const pilot = host("m0", "skein", {
    description: undefined,
    spec: model.makeNodeSpec({ annotations: named("", { "skein.pilot": "true" }) }),
  });
  const rowsOf = (direction: Direction): readonly string[] => {
    const agent = direction === "takeover" ? "docker" : "skein";
    const nodes = [pilot, ...["w10", "w2", "m1", "m2", "m3"].map((id) => host(id, agent))];
    const { hosts } = planAll(swarm({ nodes }), direction, "m2");
    return hosts.map(({ hostname, quorum }) => `${hostname} ${quorum}`.trim());
  };
  const piloted = "m2 needs 2 of 2 other managers and the pilot";
  const others = ["m1 needs 2 other managers", "m3 needs 2 other managers"];
  t.deepEqual(rowsOf("takeover"), [piloted, ...others, "w2", "w10"]);
  t.deepEqual(rowsOf("handback"), ["w2", "w10", ...others, piloted]);
  t.is(textOf(planAll(swarm({}), "handback")), "Nothing is left to switch from Skein to Docker.");
});

test("plan: an unreachable manager is a refusal only if the quorum depends on it", (t) => {
  const reachability = model.RaftMemberStatus_Reachability.UNREACHABLE;
  const lost = host("m3", "docker", { managerStatus: model.makeManagerStatus({ reachability }) });
  const first = planOwn(swarm({ nodes: [host("m1"), host("m2"), lost] }), "m1");
  t.regex(textOf(first), /warning Managers are unreachable: m3\./);
  const second = planOwn(swarm({ nodes: [host("m1", "skein"), host("m2"), lost] }), "m2");
  t.regex(textOf(second), /REFUSED The swarm would lose its quorum.*: m3\./);
});

test("plan: a pilot that lacks its label is not counted as a lost manager", (t) => {
  const reachability = model.RaftMemberStatus_Reachability.UNREACHABLE;
  const pilot = host("m2", "skein", {
    spec: { ...host("m2").spec, availability: model.NodeSpec_Availability.DRAIN },
    description: undefined,
    managerStatus: model.makeManagerStatus({ reachability }),
  });
  t.true(isAllowed(planOwn(swarm({ nodes: [host("m1"), pilot] }), "m1")));
});

test("plan: an unfinished switch may continue, and no other may begin", (t) => {
  const { spec } = host("w1");
  const status = model.makeNodeStatus({ state: model.NodeStatus_State.DOWN });
  const nodes = [host("m1"), host("w1", "skein", { spec: heldSpec(spec), status })];
  const facts = swarm({ nodes, cluster: model.makeCluster({ fips: true }) });
  t.true(isAllowed(planOwn(facts, "w1")));
  t.is(planAll(facts).hosts[0]?.hostname, "w1");
  t.regex(textOf(planOwn(facts, "m1")), /REFUSED The switch of another host has not finished: w1/);
});

test("plan: a worker learns nothing about the services and secrets of other nodes", (t) => {
  const hidden = service("hidden", 1, mounting(CLUSTER, "hidden"));
  const secrets = [{ id: "s", name: "hidden", driver: "vault" }];
  const facts = swarm({ services: [hidden], tasks: runningOn(hidden, "m1"), secrets });
  t.regex(JSON.stringify(planAll(facts)), /hidden/);
  t.notRegex(JSON.stringify(planAll(facts, "takeover", "w1")), /hidden/);
});

const OLD_SECRET = { secrets: [model.makeSecretReference({ secretId: "x", secretName: "key" })] };
const UPDATED = { ...service("web", 1), specVersion: model.makeVersion({ index: 9 }) };
const { description: DESCRIPTION, spec: SPEC } = host("w1");
const STORED = { image: "127.0.0.1:2378/app@sha256:1" };

type Case = readonly [subject: string, facts: Partial<ClusterFacts>, expected: RegExp];

const TAKEOVER_CASES: readonly Case[] = [
  ["FIPS", { cluster: model.makeCluster({ fips: true }) }, /REFUSED .* FIPS mode\./],
  [
    "a secret driver",
    { secrets: [{ id: "s", name: "key", driver: "vault" }] },
    /REFUSED .*: key \(vault\)/,
  ],
  ["a CSI volume", { csiVolumeNames: ["disk"] }, /REFUSED .* CSI volumes: disk\./],
  ["a CSI mount", onW1(service("db", 1, mounting(CLUSTER, "disk"))), /REFUSED .* service db\./],
  [
    "a plugin service",
    onW1(
      service(
        "sshfs",
        1,
        {},
        { task: model.makeTaskSpec({ generic: model.makeGenericRuntimeSpec() }) },
      ),
    ),
    /REFUSED .* plugin services: sshfs\./,
  ],
  [
    "a network plugin",
    { networks: [network({ driverConfig: model.makeDriver({ name: "weave" }) })] },
    /REFUSED .* global scope: net \(weave\)/,
  ],
  ["an IPAM plugin", { networks: [network({}, "infoblox")] }, /REFUSED .*: net \(IPAM infoblox\)/],
  [
    "a root rotation",
    {
      cluster: model.makeCluster({
        rootCa: model.makeRootCA({ rootRotation: model.makeRootRotation() }),
      }),
    },
    /REFUSED The root certificate/,
  ],
  [
    "a down node",
    withW1({ status: model.makeNodeStatus({ state: model.NodeStatus_State.DOWN }) }),
    /REFUSED The node is down/,
  ],
  ["a promotion", withW1({ spec: host("m1").spec }), /REFUSED Its role is changing/],
  [
    "Windows",
    withW1({ description: { ...DESCRIPTION!, platform: model.makePlatform({ os: "windows" }) } }),
    /REFUSED Skein does not run on windows/,
  ],
  [
    "an old engine",
    withW1({
      description: {
        ...DESCRIPTION!,
        engine: model.makeEngineDescription({ engineVersion: "19.03.15" }),
      },
    }),
    /REFUSED Docker Engine 19\.03\.15 is too old/,
  ],
  [
    "a task whose secret was removed",
    { services: [UPDATED], tasks: runningOn(service("web", 1, OLD_SECRET), "w1") },
    /REFUSED .* removed: key of web\./,
  ],
  [
    "an attachment on a paused node",
    {
      ...withW1({ spec: { ...SPEC, availability: model.NodeSpec_Availability.PAUSE } }),
      tasks: [ATTACHMENT],
    },
    /REFUSED Its standalone containers/,
  ],
  [
    "a standalone container on a macvlan network",
    { tasks: [{ ...ATTACHMENT, networks: [model.makeNetworkAttachment({ network: MACVLAN })] }] },
    /warning Standalone containers lose .*: net\./,
  ],
  [
    "a standalone container's name",
    { networks: [network({})], tasks: [ATTACHMENT] },
    /warning Skein's hosts cannot resolve .*: net\./,
  ],
  [
    "an MTU option",
    {
      networks: [
        network({
          driverConfig: model.makeDriver({ options: { "com.docker.network.driver.mtu": "1400" } }),
        }),
      ],
    },
    /warning .* MTU option .*: net\./,
  ],
  ["an encrypted network", { networks: [ENCRYPTED] }, /warning Encrypted .*: net\. .* port 4790/],
  [
    "an anonymous volume",
    onW1(service("db", 1, mounting(VOLUME, ""))),
    /warning .* start empty.*: \/data of db\./,
  ],
  [
    "an image without a digest",
    onW1(service("db", 1, { image: "app" })),
    /warning .* no digest.*: db\./,
  ],
  [
    "a running job",
    onW1({
      ...service("dump", 1),
      jobStatus: model.makeJobStatus({ jobIteration: model.makeVersion() }),
    }),
    /down no service warning Running jobs .*: dump\./,
  ],
  [
    "a running update",
    onW1({
      ...UPDATED,
      updateStatus: model.makeUpdateStatus({ state: model.UpdateStatus_UpdateState.UPDATING }),
    }),
    /warning Updates are running.*: web\./,
  ],
  [
    "a spec that Skein rejects",
    onW1(service("db", 1, { image: "A B@1" })),
    /warning .* invalid part: db \(/,
  ],
];

const BRIDGE = named("net", bridgeLabels({ name: "proxy", nodeId: "w1" }));

const HANDBACK_CASES: readonly Case[] = [
  [
    "a host bridge",
    { networks: [network({ annotations: BRIDGE })] },
    /REFUSED .* bridges.*: net\./,
  ],
  ["a stored image", { services: [service("web", 0, STORED)] }, /REFUSED .* image store.*: web\./],
  [
    "a stored image of a paused update",
    { services: [UPDATED], tasks: runningOn(service("web", 1, STORED), "w1") },
    /REFUSED .* image store.*: web\./,
  ],
  [
    "a feature that Docker lacks",
    onW1(service("db", 1, {}, { annotations: named("db", { "skein.at-most-one": "true" }) })),
    /REFUSED .*: db \(at-most-one tasks\)/,
  ],
  [
    "a scheduled job",
    {
      services: [
        service(
          "dump",
          0,
          {},
          {
            annotations: named("dump", { "skein.schedule": "0 3 * * *" }),
            replicated: undefined,
            replicatedJob: model.makeReplicatedJob(),
          },
        ),
      ],
    },
    /REFUSED Docker ignores schedules.*: dump\./,
  ],
  ["backups", { hasBackups: true }, /REFUSED .* take no backups/],
  ["alerts", { hasAlerts: true }, /REFUSED .* no alerts/],
  ["a token", { tokenNames: ["ci"] }, /REFUSED .* API tokens: ci\./],
  [
    "a gated feature of a service without tasks",
    {
      services: [
        service("db", 0, {}, { annotations: named("db", { "skein.at-most-one": "true" }) }),
      ],
    },
    /REFUSED Docker's managers .* at-most-one tasks \(used by db\)/,
  ],
  [
    "a dual-stack network",
    { networks: [network({ ipv6Enabled: true })] },
    /warning .* dual-stack .*: net\./,
  ],
  [
    "a label",
    onW1(service("web", 1, {}, { annotations: named("web", { "skein.affinity": "1m", a: "b" }) })),
    /warning Docker ignores Skein's labels: web \(skein\.affinity\)\./,
  ],
  [
    "a home",
    { homes: [model.makeVolumeHome({ name: "data", hostname: "w1" })] },
    /warning .* homes .*: data on w1\./,
  ],
];

for (const [direction, agent, cases] of [
  ["takeover", "docker", TAKEOVER_CASES],
  ["handback", "skein", HANDBACK_CASES],
] as const) {
  for (const [subject, facts, expected] of cases) {
    test(`plan: a ${direction} reports ${subject}`, (t) => {
      const plan = planAll(swarm(facts, agent), direction);
      t.regex(textOf(plan), expected);
      t.is(isAllowed(plan), !expected.source.includes("REFUSED"));
    });
  }
}

test("plan: a network of local scope is no plugin", (t) => {
  const networks = [{ ...MACVLAN, ipam: model.makeIPAMOptions() }];
  t.deepEqual(planAll(swarm({ networks })).findings, []);
});

test("plan: the host's facts add containers and the volumes of images", (t) => {
  const plan = planOwn(swarm(onW1(service("db", 1, mounting(VOLUME, "")))), "w1");
  const container = {
    anonymousVolumes: ["/data", "/cache"],
    mountsSocket: true,
    joinsByLabel: false,
  };
  const containers = [
    { ...container, name: "db.1", serviceName: "db" },
    { ...container, name: "traefik", serviceName: "" },
  ];
  const text = textOf(withHostFacts(plan, "w1", hostFacts({ containers })));
  t.regex(text, /restarts db, container traefik down/);
  t.regex(text, /task: \/cache of db, \/data of db\. .* Possible, with 1 warning\.$/);
  t.notRegex(text, /--plan/);
});

test("plan: a busy port or a missing tool is a refusal only if the host needs it", (t) => {
  const [task] = runningOn(service("db", 1), "w1");
  const encrypted = { ...task!, networks: [model.makeNetworkAttachment({ network: ENCRYPTED })] };
  const allows = (
    facts: Partial<HostFacts>,
    one = task!,
    direction: Direction = "takeover",
  ): boolean => {
    const agent = direction === "takeover" ? "docker" : "skein";
    const plan = planAll(swarm({ services: [service("db", 1)], tasks: [one] }, agent), direction);
    return isAllowed(withHostFacts(plan, "w1", hostFacts(facts)));
  };
  const port = { protocol: "udp", port: 4790, owner: undefined } as const;
  const tunnel = { busyPorts: [{ ...port, purpose: "encryption" }] } as const;
  for (const facts of [tunnel, { encryptionProblem: "no WireGuard" }])
    t.deepEqual([allows(facts), allows(facts, encrypted)], [true, false]);
  for (const [facts, expected] of [
    [{ busyPorts: [{ ...port, purpose: "pilot" }] }, [false, false]],
    [{ diskProblem: "only 0 MiB free" }, [false, false]],
    [{ overlayProblem: "no nft" }, [false, true]],
    [{ swarmConflicts: ["live-restore"] }, [true, false]],
  ] as const)
    t.deepEqual([allows(facts), allows(facts, task, "handback")], [...expected]);
});
