import test from "ava";
import { isWanted } from "../../src/manager/orchestrator/task-order.ts";
import {
  NodeSpec_Availability,
  ServiceChange_Action,
  makeCheckStackRequest,
  makeContainerSpec,
  makeGlobalService,
  makeNodeChange,
  makePlacement,
  makePlanRequest,
  makeReplicatedJob,
  makeServiceChange,
  type NodeSpec,
  type PlanRequest,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";
import "../../src/features/plans/node/plan-request.ts"; // The simulation cannot wait for an import.
import { ChangesService, ControlService, JobsService } from "../../src/wire/generated/services.ts";
import { webService, withImage, withReplicas } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { ChangeScene, withLabels } from "./change-scene.ts";
import { GIB, reserving } from "./scene.ts";
import { scaledService } from "../manager/support/autoscaling.ts";

type Step = (scene: ChangeScene) => readonly [Partial<PlanRequest>, () => Promise<unknown>];

const { CREATE, UPDATE, RUN } = ServiceChange_Action;
const create =
  (spec: ServiceSpec): Step =>
  (scene) => [
    { services: [makeServiceChange({ action: CREATE, spec })] },
    () => scene.call(ControlService.CreateService, { spec }),
  ];
const update =
  (name: string, change: (spec: ServiceSpec) => ServiceSpec): Step =>
  (scene) => {
    const { id, spec } = scene.store.view((tx) => tx.services.byName(name)!);
    const planned = makeServiceChange({ action: UPDATE, id, spec: change(spec) });
    return [{ services: [planned] }, () => scene.update(id, change)];
  };
const remove =
  (name: string): Step =>
  (scene) => {
    const { id } = scene.store.view((tx) => tx.services.byName(name)!);
    const stack = makeCheckStackRequest({ removedServiceIds: [id] });
    return [{ stack }, () => scene.call(ControlService.RemoveService, { serviceId: id })];
  };
const setNode =
  (id: string, change: (spec: NodeSpec) => NodeSpec): Step =>
  (scene) => {
    const spec = change(scene.store.view((tx) => tx.nodes.get(id)!.spec));
    const nodes = [makeNodeChange({ id, spec })];
    return [{ nodes }, () => scene.setNode(id, (old) => ({ ...old, spec }))];
  };
const available = (id: string, availability: NodeSpec_Availability): Step =>
  setNode(id, (spec) => ({ ...spec, availability }));

const placement = makePlacement({ constraints: ["node.labels.old!=yes"] });
const everywhere = { replicated: undefined, global: makeGlobalService() };
const STEPS: readonly Step[] = [
  create(webService(4, { spec: reserving(GIB, { placement }) }).spec),
  create(webService(0, { id: "agent", spec: everywhere }).spec),
  update("web", withImage("app:2")),
  update("agent", withImage("app:2")),
  available("n1", NodeSpec_Availability.DRAIN),
  create(webService(3, { id: "db", spec: reserving(5 * GIB) }).spec),
  available("n1", NodeSpec_Availability.ACTIVE),
  setNode("n2", (spec) => ({
    ...spec,
    annotations: { ...spec.annotations, labels: { old: "yes" } },
  })),
  update("web", withReplicas(2)),
  remove("db"),
];

test.serial("plan: equals what then happens to services and nodes", async (t) => {
  for (const seed of [1, 2, 3]) {
    const scene = new ChangeScene(seed, [node("n1"), node("n2"), node("n3")]);
    await scene.sim.advance(1000);
    const placed = (): readonly string[] =>
      scene.store
        .view((tx) => tx.tasks.all())
        .filter((task) => isWanted(task) && task.nodeId !== "")
        .map(({ id, serviceAnnotations: { name }, nodeId }) => `${id} ${name}@host-${nodeId}`);
    const only = (left: readonly string[], right: readonly string[]) =>
      left.flatMap((each) => (right.includes(each) ? [] : each.split(" ")[1])).sort();
    for (const [at, step] of STEPS.entries()) {
      const [request, perform] = step(scene);
      const [before, index] = [placed(), scene.store.appliedIndex];
      const { tasks } = await scene.call(ChangesService.Plan, makePlanRequest(request));
      t.is(scene.store.appliedIndex, index);
      await perform();
      await scene.sim.advance(40_000);

      const planned = (end: "from" | "to") =>
        tasks
          .filter((task) => task[end] !== "")
          .map((task) => `${task.name.replace(/\..*/, "")}@${task[end]}`)
          .sort();
      t.true(tasks.length > 0, `step ${at}`);
      t.deepEqual(planned("to"), only(placed(), before), `step ${at}`);
      t.deepEqual(planned("from"), only(before, placed()), `step ${at}`);
    }
  }
});

test.serial("plan: an update that does not fit ends at its first batch", async (t) => {
  const scene = new ChangeScene(1, [node("n1")]);
  await scene.createService(webService(3));
  await scene.waitForRunning("web", 3);
  const [request] = update("web", (spec) => ({ ...spec, ...reserving(999 * GIB) }))(scene);
  const { tasks, notes } = await scene.call(ChangesService.Plan, makePlanRequest(request));

  t.is(tasks.length, 1);
  t.regex(tasks[0]!.reason, /insufficient/);
  t.deepEqual(notes, ["The update of web would wait for a node, and not reach 2 other tasks."]);
});

test.serial("plan: a count that the autoscaler overrides is noted, and is no change", async (t) => {
  const scene = new ChangeScene(1, []);
  await scene.createService(scaledService());
  const [request] = update("web", withReplicas(5))(scene);
  const { objects, notes } = await scene.call(ChangesService.Plan, makePlanRequest(request));

  t.deepEqual(objects, []);
  t.regex(notes.join(), /^web: the autoscaler overrides the count of 5 and keeps 2/);
});

test.serial("plan: arguments that differ only in their quoting are a change", async (t) => {
  const withArgs =
    (...args: string[]) =>
    (spec: ServiceSpec): ServiceSpec => ({
      ...spec,
      task: { ...spec.task, container: makeContainerSpec({ image: "app:1", args }) },
    });
  const scene = new ChangeScene(1, []);
  await scene.createService(webService(0));
  await scene.update("web", withArgs("echo", "hi"));
  const [request] = update("web", withArgs("echo hi"))(scene);
  const { objects } = await scene.call(ChangesService.Plan, makePlanRequest(request));

  t.like(objects[0]?.fields[0], { name: "Args", after: "echo hi" });
});

test.serial("plan: a job's run needs --replace while another is in progress", async (t) => {
  const scene = new ChangeScene(1, [node("n1")]);
  const replicatedJob = makeReplicatedJob({ maxConcurrent: 1, totalCompletions: 1 });
  const job = webService(0, { spec: { replicated: undefined, replicatedJob } });
  await scene.createService({ ...job, spec: withLabels({ "skein.schedule": "off" })(job.spec) });
  const plan = async (replace: boolean) => {
    const services = [makeServiceChange({ action: RUN, id: "web", replace })];
    return (await scene.call(ChangesService.Plan, makePlanRequest({ services }))).tasks;
  };

  t.like(await plan(false), [{ name: "web.0", action: "start", to: "host-n1" }]);
  await scene.call(JobsService.Run, { serviceId: "web", replace: false });
  await scene.sim.advance(2000);

  await t.throwsAsync(plan(false), { message: /run 1 of web is still in progress/ });
  t.like(await plan(true), [{ action: "replace", from: "host-n1", to: "host-n1" }]);
});

/** Plans `first`, and then a new service that depends on it and needs most of a node. */
async function planDependent(scene: ChangeScene, first: Step): Promise<readonly string[]> {
  const { spec } = webService(1, { id: "app", spec: reserving(5 * GIB) });
  const services = [...first(scene)[0].services!, makeServiceChange({ spec, dependsOn: ["web"] })];
  const { tasks, notes } = await scene.call(ChangesService.Plan, makePlanRequest({ services }));
  return [...tasks.map(({ name, to }) => `${name} ${to || "waits"}`), ...notes];
}

test.serial(
  "plan: a job frees its node before the service that depends on it starts",
  async (t) => {
    const scene = new ChangeScene(1, [node("n1")]);
    await scene.sim.advance(1000);
    const replicatedJob = makeReplicatedJob({ maxConcurrent: 2, totalCompletions: 5 });
    const job = (bytes: number): Step =>
      create(
        webService(0, { spec: { ...reserving(bytes), replicated: undefined, replicatedJob } }).spec,
      );
    const more = "web would start 3 more tasks as these complete.";

    t.deepEqual(await planDependent(scene, job(5 * GIB)), [
      "web.0 host-n1",
      "web.1 host-n1",
      "app.1 host-n1",
      more,
    ]);
    t.deepEqual(await planDependent(scene, job(999 * GIB)), [
      "web.0 waits",
      "web.1 waits",
      more,
      "app would not be deployed, because it waits for web.",
    ]);
  },
);

test.serial("plan: an update ends before the service that depends on it starts", async (t) => {
  const scene = new ChangeScene(1, [node("n1")]);
  await scene.createService(webService(1));
  await scene.waitForRunning("web", 1);
  const grow = update("web", (spec) => ({ ...spec, ...reserving(5 * GIB) }));

  t.deepEqual(await planDependent(scene, grow), ["web.1 host-n1", "app.1 waits"]);
});
