import test from "ava";
import { TaskState, type Task } from "../../src/model/generated/types.ts";
import { NodeInfo } from "../../src/scheduler/node-info.ts";
import { Scheduler } from "../../src/scheduler/scheduler.ts";
import { spreadTree } from "../../src/scheduler/spread.ts";
import { node, task } from "../support/build.ts";

test("Scheduler: a round ends at its limit of node visits, and the next one continues", (t) => {
  const scheduler = new Scheduler();
  for (let at = 0; at < 10; at++) scheduler.putNode(node(`n${at}`));
  for (const id of ["a", "b", "c"]) scheduler.putTask(task(id, { serviceId: id }), 0);

  const [first, second] = [
    scheduler.scheduleRound(0, 100, 20),
    scheduler.scheduleRound(0, 100, 20),
  ];

  t.deepEqual([first.placements.length, first.unfinished], [2, true]);
  t.deepEqual([second.placements.length, second.unfinished], [1, false]);
});

test("spreadTree: with few tasks, filters few nodes and chooses the same ones", (t) => {
  const place = (maxPlacements: number): { ids: string[]; filteredCount: number } => {
    const nodes = Array.from(
      { length: 1000 },
      (_, at) => new NodeInfo(node(`n${(at * 377) % 1000}`)),
    );
    let filteredCount = 0;
    const tree = spreadTree(nodes, {
      serviceId: "web",
      preferences: [],
      admits: ({ id }) => {
        filteredCount++;
        return !id.endsWith("0");
      },
      admitsMore: () => false,
      faultsOf: () => 0,
      packs: false,
      maxPlacements,
    });
    const ids: string[] = [];
    while (ids.length < 5) {
      ids.push(tree.best!.node.id);
      tree.advance();
    }
    return { ids, filteredCount };
  };

  t.deepEqual(place(5).ids, place(Infinity).ids);
  t.true(place(5).filteredCount < 100);
});

test("Scheduler: slot 0 of a job avoids the node on which it keeps failing", (t) => {
  const scheduler = new Scheduler();
  for (const id of ["n1", "n2"]) scheduler.putNode(node(id));
  scheduler.putTask(task("load", { serviceId: "x", nodeId: "n2", state: TaskState.RUNNING }), 0);
  const jobTask = (id: string, fields = {}): Task => ({
    ...task(id, { slot: 0, ...fields }),
    jobIteration: { index: 0 },
  });

  const nodeIds = [1, 2, 3, 4, 5, 6].map((attempt) => {
    scheduler.putTask(jobTask(`t${attempt}`), 0);
    const nodeId = scheduler.scheduleRound(0, 100).placements[0]?.nodeId;
    scheduler.putTask(jobTask(`t${attempt}`, { nodeId, state: TaskState.FAILED }), 0);
    return nodeId;
  });

  t.deepEqual(nodeIds, ["n1", "n1", "n1", "n1", "n1", "n2"]);
});
