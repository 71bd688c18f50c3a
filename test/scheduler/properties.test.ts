import test from "ava";
import * as fc from "fast-check";
import { NodeStatus_State, TaskState, type Task } from "../../src/model/generated/types.ts";
import { type Placement } from "../../src/scheduler/scheduler.ts";
import { node, task } from "../support/build.ts";
import { holds } from "../support/properties.ts";
import { createScheduler, NOW, replicas, schedule } from "./support.ts";

const arbitraryNode = fc.record({
  cpus: fc.nat({ max: 3 }),
  zone: fc.constantFrom("a", "b"),
  state: fc.constantFrom(NodeStatus_State.READY, NodeStatus_State.READY, NodeStatus_State.DOWN),
});
const arbitraryTask = fc.record({
  serviceId: fc.constantFrom("s", "x"),
  cpus: fc.nat({ max: 2 }),
  hostPort: fc.option(fc.constantFrom(80, 443), { nil: undefined, freq: 3 }),
  constraints: fc.constantFrom<string[]>([], ["node.labels.zone==a"], ["node.labels.zone!=a"]),
  maxReplicas: fc.constantFrom(0, 0, 1),
});

test("schedule: placements pass all filters, and pending tasks fit no node", async (t) => {
  const scenario = fc.record({
    nodes: fc.array(arbitraryNode, { maxLength: 5 }),
    tasks: fc.array(arbitraryTask, { maxLength: 12 }),
    limit: fc.integer({ min: 1, max: 20 }),
  });
  await holds(
    t,
    fc.property(scenario, ({ nodes, tasks, limit }) => {
      const hosts = nodes.map(({ cpus, zone, state }, at) =>
        node(`n${at}`, { cpus, state, labels: { zone } }),
      );
      const waiting = tasks.map(({ constraints, maxReplicas, hostPort, ...rest }, at) =>
        task(`t${at}`, {
          ...rest,
          version: at, // Puts each task in its own group.
          slot: at + 1,
          placement: { constraints, maxReplicas },
          ...(hostPort === undefined ? {} : { hostPort }),
        }),
      );
      const one = createScheduler(hosts, waiting);
      const placements: Placement[] = [];
      for (let unfinished = true; unfinished;) {
        const round = one.scheduleRound(NOW, limit);
        placements.push(...round.placements);
        ({ unfinished } = round);
      }
      const order = placements.map(({ taskId }) => taskId);
      /** Reference check against all earlier placements, or all placements for a pending task. */
      const fits = (candidate: Task, nodeId: string): boolean => {
        const request = tasks[Number(candidate.id.slice(1))]!;
        const at = order.indexOf(candidate.id);
        const colocated = placements
          .filter((placement, nth) => placement.nodeId === nodeId && (at < 0 || nth < at))
          .map(({ taskId }) => tasks[Number(taskId.slice(1))]!);
        const host = nodes[Number(nodeId.slice(1))]!;
        const constraint = request.constraints[0];
        return (
          host.state === NodeStatus_State.READY &&
          request.cpus + colocated.reduce((sum, { cpus }) => sum + cpus, 0) <= host.cpus &&
          !colocated.some(
            ({ hostPort }) => hostPort !== undefined && hostPort === request.hostPort,
          ) &&
          (constraint === undefined || (host.zone === "a") === constraint.includes("==")) &&
          (request.maxReplicas === 0 ||
            !colocated.some(({ serviceId }) => serviceId === request.serviceId))
        );
      };
      for (const { taskId, nodeId } of placements) {
        t.true(
          fits(
            waiting.find(({ id }) => id === taskId)!,
            nodeId,
          ),
        );
      }
      for (const candidate of waiting.filter(({ id }) => !order.includes(id))) {
        t.false(hosts.some(({ id }) => fits(candidate, id)));
      }
    }),
  );
});

test("schedule: balances equal nodes to within one task from any initial load", async (t) => {
  const scenario = fc.record({
    held: fc.array(fc.nat({ max: 4 }), { minLength: 1, maxLength: 8 }),
    count: fc.nat({ max: 60 }),
  });
  await holds(
    t,
    fc.property(scenario, ({ held, count }) => {
      const nodes = held.map((_, at) => node(`n${at}`));
      const old = held.flatMap((taskCount, at) =>
        Array.from({ length: taskCount }, (_, nth) =>
          task(`old-${at}-${nth}`, { slot: 100, nodeId: `n${at}`, state: TaskState.RUNNING }),
        ),
      );
      const totals = [...held];
      for (const { nodeId } of schedule(nodes, [...old, ...replicas(count)]).placements) {
        totals[Number(nodeId.slice(1))]! += 1;
      }
      const least = Math.min(...totals);
      // A node may exceed the bound only if it received no new tasks.
      return totals.every((total, at) => total <= least + 1 || total === held[at]);
    }),
  );
});
