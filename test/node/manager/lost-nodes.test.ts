import test from "ava";
import { NodeStatus_State, makeNode, makeNodeStatus } from "../../../src/model/generated/types.ts";
import { lostNodes } from "../../../src/node/manager/lost-nodes.ts";
import { MemoryStore } from "../../support/memory-store.ts";

test("lostNodes: returns the addresses of down nodes with this manager's port", (t) => {
  const { DOWN, READY } = NodeStatus_State;
  const store = new MemoryStore();
  store.write((tx) => {
    for (const [addr, state] of [
      ["192.0.2.1", DOWN],
      ["192.0.2.2", READY],
      ["2001:db8::3", DOWN],
      ["192.0.2.4", DOWN],
      ["", DOWN],
    ] as const) {
      tx.create("node", makeNode({ id: `at ${addr}`, status: makeNodeStatus({ state, addr }) }));
    }
  });

  const found = lostNodes(store, "192.0.2.4:4242");

  t.deepEqual([...found].sort(), ["192.0.2.1:4242", "[2001:db8::3]:4242"]);
});
