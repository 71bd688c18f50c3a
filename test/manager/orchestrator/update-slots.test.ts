import assert from "node:assert/strict";
import test from "ava";
import * as fc from "fast-check";
import { UpdateSlots } from "../../../src/manager/orchestrator/update/update-slots.ts";
import { byId } from "../../../src/manager/store/sorted-objects.ts";
import {
  TaskState,
  makeGlobalService,
  makePlacement,
  makeTaskSpec,
  makeVersion,
  type Node,
} from "../../../src/model/generated/types.ts";
import { node } from "../../support/build.ts";
import { holds } from "../../support/properties.ts";
import { service, task } from "./tasks.ts";

const { READY, RUNNING, SHUTDOWN, FAILED } = TaskState;
const NEW_SPEC = makeTaskSpec({ placement: makePlacement({ constraints: ["node.id==n1"] }) });
const specVersion = makeVersion({ index: 9 });
const REPLICATED = service(3, { specVersion, spec: { task: NEW_SPEC } });
const GLOBAL = service(0, {
  specVersion,
  spec: { task: NEW_SPEC, replicated: undefined, global: makeGlobalService() },
});

/** The second differs from the new spec only in its placement, so its state depends on the node. */
const VERSIONS = [
  { version: 1, spec: makeTaskSpec({ forceUpdate: 1 }) },
  { version: 2, spec: makeTaskSpec() },
  { version: 9, spec: NEW_SPEC },
];

const NODES = new Map(["n1", "n2"].map((id) => [id, node(id)]));

const anyChange = fc.record({
  id: fc.constantFrom("a", "b", "c", "d", "e", "f"),
  isRemoval: fc.boolean(),
  slot: fc.integer({ min: 1, max: 3 }),
  nodeId: fc.constantFrom("n1", "n2"),
  state: fc.constantFrom(READY, RUNNING, FAILED),
  desired: fc.constantFrom(RUNNING, SHUTDOWN),
  createdS: fc.nat(3),
  version: fc.constantFrom(...VERSIONS),
});
const anyRound = fc.record({
  changes: fc.array(anyChange, { maxLength: 4 }),
  hasNodes: fc.boolean(),
  preparedCount: fc.nat(2),
});

test("UpdateSlots: after any changes to tasks and nodes, equals a full computation", async (t) => {
  const property = fc.property(
    fc.constantFrom(REPLICATED, GLOBAL),
    fc.array(anyRound),
    (subject, rounds) => {
      const slots = new UpdateSlots(subject);
      const stored = new Map<string, ReturnType<typeof task>>();
      for (const { changes, hasNodes, preparedCount } of rounds) {
        for (const { id, isRemoval, version, ...options } of changes) {
          if (isRemoval) stored.delete(id);
          else stored.set(id, task(id, { ...options, ...version }));
        }
        const findNode = (id: string): Node | undefined => (hasNodes ? NODES.get(id) : undefined);
        const view = { service: subject, tasks: [...stored.values()].sort(byId), findNode };
        if (slots.prepare(view, preparedCount))
          assert.deepEqual(slots.list(view), new UpdateSlots(subject).list(view));
      }
    },
  );
  await holds(t, property);
});

test("UpdateSlots: recomputes only the slot of a changed task", (t) => {
  const tasks = [1, 2, 3].map((slot) => task(`t${slot}`, { slot, ...VERSIONS[0] }));
  const view = { service: REPLICATED, tasks, findNode: node };
  const slots = new UpdateSlots(REPLICATED);
  t.deepEqual([slots.prepare(view, 2), slots.prepare(view, 2)], [false, true]);
  const before = slots.list(view);

  const after = slots.list({ ...view, tasks: tasks.with(1, task("t2", { slot: 2, version: 9 })) });

  t.deepEqual(
    after.map((slot, at) => slot === before[at]),
    [true, false, true],
  );
});
