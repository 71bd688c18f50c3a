import test from "ava";
import { topLines } from "../../src/commands/operations/top.ts";
import {
  NodeSpec_Availability,
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeCertificate,
  makeContainerStatus,
  makeGlobalService,
  makeIPAMConfig,
  makeIPAMOptions,
  makeNetwork,
  makeNetworkAttachmentConfig,
  makeNetworkSpec,
  makePlacement,
  makePlatform,
  makeResourceRequirements,
  makeResources,
  makeRestartPolicy,
  makeRootCA,
  RestartPolicy_RestartCondition,
  makeUsageTotal,
  NodeRole,
} from "../../src/model/generated/types.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import { webService, withImage } from "../manager/support/cluster.ts";
import { FROZEN_CLOCK } from "../manager/support/test-store.ts";
import { node } from "../support/build.ts";
import { BoardScene, GIB, never, reserving } from "./scene.ts";

test.serial(
  "board: a waiting task names the closest node, and the previous spec if that fits",
  async (t) => {
    const scene = new BoardScene(1, [node("n1"), node("n2", { memoryBytes: 7 * GIB })]);
    await scene.createService(webService(1, { spec: reserving(3 * GIB) }));
    t.deepEqual(await scene.problems(), []);

    await scene.updateService("web", (spec) => ({ ...spec, ...reserving(9 * GIB) }));
    const [problem] = await scene.problems();
    t.like(problem, { title: "web runs 0 of 1 replica", command: "skein service rollback web" });
    t.regex(problem!.detail, /with 9 GiB free\. host-n1 comes closest: it lacks 1 GiB\.$/);
    t.regex(problem!.advice!, /reserved 3 GiB/);

    await scene.updateService("web", (spec) => ({ ...spec, ...reserving(10 * GIB) }));
    t.like(await scene.problems(), [{ command: "skein node add root@HOST" }]);
  },
);

test.serial(
  "board: an unmet constraint and a drained node each have their own command",
  async (t) => {
    const scene = new BoardScene(1, [node("n1", { availability: NodeSpec_Availability.DRAIN })]);
    const placement = makePlacement({ constraints: ["node.labels.disk == ssd"] });
    await scene.createService(webService(2, { id: "db", spec: reserving(0, { placement }) }));
    await scene.createService(webService(2));

    t.deepEqual(
      (await scene.problems()).map(({ command }) => command),
      [
        "skein service update --constraint-rm 'node.labels.disk == ssd' db",
        "skein node update --availability active host-n1",
      ],
    );
  },
);

test.serial(
  "board: a dead node is one problem, and its hostname cannot inject a command",
  async (t) => {
    const scene = new BoardScene(1, [node("n1"), node("n2")]);
    await scene.createService(webService(20));
    await scene.setNode("n2", (old) => ({
      ...old,
      description: { ...old.description!, hostname: "a; b" },
    }));
    await scene.waitForRunning("web", 20);
    await scene.killNode("n2");
    const problems = await scene.problems();

    t.is(problems.length, 1);
    t.like(problems, [{ title: "a; b is down", command: "skein node replace n2 root@HOST" }]);
    t.regex(problems[0]!.detail, /10 of its tasks moved to other nodes/);
  },
);

test.serial(
  "board: a restart loop is reported from the second failure until it has ended",
  async (t) => {
    const scene = new BoardScene(1, [node("n1")]);
    const resources = makeResourceRequirements({ limits: makeResources({ memoryBytes: GIB / 4 }) });
    await scene.createService(webService(1, { spec: reserving(0, { resources }) }));
    const crash = async (): Promise<void> => {
      await scene.waitForRunning("web", 1);
      const task = scene.running("web")[0]!;
      const status = {
        ...task.status,
        state: TaskState.FAILED,
        err: "task: non-zero exit (137): out of memory",
        container: makeContainerStatus({ exitCode: 137 }),
      };
      await scene.sim.finish(scene.store.update((tx) => tx.update("task", { ...task, status })));
    };
    await crash();
    t.deepEqual(await scene.problems(), []);
    t.like(scene.board.service("web").lanes, [{ waitsFor: "waits for its restart delay" }]);

    await crash();
    await scene.waitForRunning("web", 1);
    const [problem] = await scene.problems();
    t.like(problem, {
      title: "web.1 keeps restarting",
      command: "skein service update --limit-memory 512M web",
    });
    t.regex(problem!.detail, /limit of 256 MiB \(exit 137\)/);

    await scene.sim.advance(60_000);
    t.deepEqual(await scene.problems(), []);
  },
);

test.serial("board: a drained task that may not be replaced is a problem", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
  await scene.createService(webService(1, { spec: reserving(0, { restart }) }));
  await scene.waitForRunning("web", 1);
  await scene.setNode("n1", (old) => ({
    ...old,
    spec: { ...old.spec, availability: NodeSpec_Availability.DRAIN },
  }));

  t.like(await scene.problems(), [{ command: "skein service update --force web" }]);
});

test.serial("board: a paused update and its failing task are one problem", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  await scene.createService(webService(3));
  await scene.waitForRunning("web", 3);
  scene.agents.shouldReject = ({ spec }) => spec?.container?.image === "app:2";
  await scene.updateService("web", withImage("app:2"));
  await scene.sim.advance(20_000);
  const { lanes, spec } = scene.board.service("web");

  t.deepEqual(
    (await scene.problems()).map(({ title, command }) => [title, command]),
    [["The update of web is paused", "skein service rollback web"]],
  );
  t.true(lanes.some(({ waitsFor }) => waitsFor === "old spec; the update is paused"));
  t.deepEqual(
    spec.filter((row) => "previous" in row),
    [{ name: "Image", value: "app:2", previous: "app:1" }],
  );
});

test.serial(
  "board: a certificate dated in the future has a repair, also once its node is down",
  async (t) => {
    const scene = new BoardScene(1, [node("n1"), node("n2")]);
    const issuedMs = scene.process.clock.wallMs() + 10.5 * 3_600_000;
    const certificates = x509Certificates({ ...FROZEN_CLOCK, wallMs: () => issuedMs });
    const subject = { nodeId: "n2", role: NodeRole.WORKER, organization: "cluster" };
    const { csr } = await certificates.createRequest();
    const pem = await certificates.sign(await certificates.createRoot(), csr, subject, 86_400_000);
    const certificate = makeCertificate({ certificate: Buffer.from(pem) });
    await scene.setNode("n2", (old) => ({ ...old, certificate }));

    const [problem] = await scene.problems();
    t.like(problem, { key: "certificate/n2", command: "skein leave --force" });
    t.regex(problem!.title, /^The certificate of host-n2 is valid only in 9/);

    await scene.setNode("n2", (old) => ({
      ...old,
      status: { ...old.status, state: NodeStatus_State.DOWN },
    }));
    t.deepEqual((await scene.problems()).map(({ key }) => key).sort(), [
      "certificate/n2",
      "down/n2",
    ]);
  },
);

test.serial("board: reports a full disk, expiring certificates and a full subnet", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  const issuedMs = scene.process.clock.wallMs() - (20 * 365 - 30) * 86_400_000;
  const certificates = x509Certificates({ ...FROZEN_CLOCK, wallMs: () => issuedMs });
  const root = await certificates.createRoot();
  const subject = { nodeId: "n1", role: NodeRole.WORKER, organization: "cluster" };
  const pem = await certificates.sign(
    root,
    (await certificates.createRequest()).csr,
    subject,
    86_400_000,
  );
  await scene.setNode("n1", (old) => ({
    ...old,
    certificate: makeCertificate({ certificate: Buffer.from(pem) }),
  }));
  await scene.sim.finish(
    scene.store.update((tx) => {
      const ipam = makeIPAMOptions({
        configs: [makeIPAMConfig({ subnet: "10.0.0.0/28", gateway: "10.0.0.1" })],
      });
      tx.create(
        "network",
        makeNetwork({
          id: "back",
          ipam,
          spec: makeNetworkSpec({ annotations: makeAnnotations({ name: "back" }) }),
        }),
      );
      tx.update("cluster", {
        ...tx.clusters.all()[0]!,
        rootCa: makeRootCA({ caCert: Buffer.from(root.certificate) }),
      });
    }),
  );
  await scene.createService(
    webService(11, {
      spec: reserving(0, { networks: [makeNetworkAttachmentConfig({ target: "back" })] }),
    }),
  );
  scene.usage.add(0, [makeUsageTotal({ id: "n1", disk: { free: 5 * GIB, total: 100 * GIB } })]);

  t.deepEqual(
    (await scene.problems()).map(({ title }) => title.replace(/[23]\d days/, "a month")),
    [
      "The disk of host-n1 is 95 % full",
      "The certificate of host-n1 has expired",
      "Network back is short of addresses",
      "The root certificate expires in a month",
    ],
  );
});

test.serial("board: hides the driver options of a network attachment", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  const networks = [
    makeNetworkAttachmentConfig({ target: "back", driverAttachmentOpts: { apiKey: "hunter2" } }),
  ];
  await scene.createService(webService(0, { spec: reserving(0, { networks }) }));

  t.deepEqual(
    scene.board.service("web").spec.filter(({ name }) => name.includes("driver")),
    [{ name: "Networks 1 driver opts apiKey", value: "hidden" }],
  );
});

test.serial("board: a drained node with too few CPUs is not suggested", async (t) => {
  const scene = new BoardScene(1, [node("n1", { availability: NodeSpec_Availability.DRAIN })]);
  const resources = makeResourceRequirements({ reservations: makeResources({ nanoCpus: 512e9 }) });
  await scene.createService(webService(1, { spec: reserving(0, { resources }) }));

  t.like(await scene.problems(), [{ command: "skein node add root@HOST" }]);
});

const GLOBAL = { replicated: undefined, global: makeGlobalService() };

test.serial("board: a full network and a task without an address have a command", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  const configs = [makeIPAMConfig({ subnet: "10.0.0.0/28", gateway: "10.0.0.1" })];
  const spec = makeNetworkSpec({ annotations: makeAnnotations({ name: "back" }) });
  const network = makeNetwork({ id: "back", ipam: makeIPAMOptions({ configs }), spec });
  await scene.sim.finish(scene.store.update((tx) => tx.create("network", network)));
  const networks = [makeNetworkAttachmentConfig({ target: "back" })];
  await scene.createService(webService(20, { spec: reserving(0, { networks }) }));

  const command = "skein service update --network-rm back --network-add NEW_NETWORK web";
  t.like(await scene.problems(), [
    { key: "waiting/web", command },
    { key: "addresses/back", command },
  ]);
});

test.serial("board: a waiting global task has a command", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2", { memoryBytes: GIB })]);
  await scene.createService(webService(0, { spec: { ...GLOBAL, ...reserving(2 * GIB) } }));
  await scene.createService(
    webService(0, { id: "db", spec: { ...GLOBAL, ...reserving(9 * GIB) } }),
  );

  t.like(await scene.problems(), [
    { command: "skein explain db" },
    { command: "skein service update --constraint-add 'node.id!=n2' web" },
  ]);

  await scene.setState("n2", NodeStatus_State.UNKNOWN);
  t.notRegex(JSON.stringify(await scene.problems()), /node\.id!=/);
});

for (const [constraints, command] of [
  [["node.id==n3"], "skein service update --constraint-rm 'node.id==n3' web"],
  [["node.id==n1", "node.id==n2"], "skein service update --constraint-rm 'node.id==n2' web"],
  [["node.id==n2"], "skein node update --availability active host-n2"],
] as const) {
  test.serial(
    `board: reports a global service with no node for ${constraints.join()}`,
    async (t) => {
      const drained = node("n2", { availability: NodeSpec_Availability.DRAIN });
      const scene = new BoardScene(1, [node("n1"), drained]);
      const spec = { ...GLOBAL, ...reserving(0, { placement: makePlacement({ constraints }) }) };
      await scene.createService(webService(0, { spec }));

      t.like(await scene.problems(), [{ title: "web runs on no node", command }]);
    },
  );
}

test.serial("board: the closest node depends on platform, CPUs and memory", async (t) => {
  const scene = new BoardScene(1, [
    node("n1", { platform: "linux/aarch64" }),
    node("n2", { cpus: 1 }),
    node("n3", { cpus: 3, memoryBytes: 7 * GIB }),
  ]);
  const reservations = makeResources({ nanoCpus: 4e9, memoryBytes: 9 * GIB });
  const resources = makeResourceRequirements({ reservations });
  const placement = makePlacement({ platforms: [makePlatform({ architecture: "amd64" })] });
  await scene.createService(webService(1, { spec: reserving(0, { resources, placement }) }));

  t.regex((await scene.problems())[0]!.detail, /host-n3 comes closest: it lacks 2 GiB and 1 CPU/);
});

test.serial("top: 24 rows show four problems and the nodes", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2"), node("n3")]);
  for (const id of ["a", "b", "c", "d"])
    await scene.createService(webService(1, { id, spec: reserving(9 * GIB) }));
  await scene.problems();
  const overview = await scene.sim.finish(scene.board.overview(never));
  const output = {
    isTerminal: true,
    columns: 80,
    write: () => undefined,
    writeBytes: () => Promise.resolve(),
  };
  const lines = topLines(output, overview, 21);

  t.true(lines.length <= 22);
  t.is(lines.filter((line) => line.startsWith("! ")).length, 4);
  t.is(lines.filter((line) => /^host-n\d .* ready/.test(line)).length, 3);
  t.true(lines.includes("  skein node add root@HOST"));
  t.is(lines.at(-1), "More: skein top --no-stream");
  t.regex(topLines(output, overview, Infinity).at(-1)!, /^host-n3/);
});

test.serial(
  "board: warns of plain overlays at a public address, until the operator chooses",
  async (t) => {
    const host = node("n1");
    const scene = new BoardScene(1, [{ ...host, status: { ...host.status, addr: "203.0.113.1" } }]);
    t.like(await scene.problems(), [{ command: "skein swarm update --encrypt" }]);

    await scene.sim.finish(
      scene.store.update((tx) => {
        const cluster = tx.clusters.all()[0]!;
        const annotations = makeAnnotations({ labels: { "skein.encrypt": "false" } });
        tx.update("cluster", { ...cluster, spec: { ...cluster.spec, annotations } });
      }),
    );
    t.deepEqual(await scene.problems(), []);
  },
);
