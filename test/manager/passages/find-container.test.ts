import test from "ava";
import { findContainer } from "../../../src/manager/passages/find-container.ts";
import {
  TaskState,
  makeAnnotations,
  makeContainerStatus,
  makeService,
  makeServiceSpec,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { task } from "../../support/build.ts";
import { MemoryStore } from "../../support/memory-store.ts";

const PROJECT = { [LABELS.composeService.key]: "db", [LABELS.containerName.key]: "my.own.db" };

test("findContainer: Compose's names and task IDs select only a project's containers", async (t) => {
  const store = new MemoryStore();
  await store.update((tx) => {
    for (const [id, own] of Object.entries({ db: PROJECT, plain: {} })) {
      const annotations = makeAnnotations({
        name: `shop_${id}`,
        labels: { [STACK_LABEL]: "shop", ...own },
      });
      tx.create("service", makeService({ id, spec: makeServiceSpec({ annotations }) }));
    }
    for (const [letter, serviceId, slot, state] of [
      ["p", "db", 1, TaskState.FAILED],
      ["q", "db", 2, TaskState.RUNNING],
      ["r", "db", 1, TaskState.RUNNING],
      ["s", "plain", 1, TaskState.RUNNING],
    ] as const) {
      const made = task(letter.repeat(25), { serviceId, slot, state });
      const container = makeContainerStatus({ containerId: letter });
      tx.create("task", { ...made, status: { ...made.status, container } });
    }
  });

  for (const [name, expected] of Object.entries({
    "my.own.db": "r",
    "shop-db-2": "q",
    pppppppppppp: "p",
    ppp: "none",
    db: "none",
    "shop-db-3": "none",
    "shop-plain-1": "none",
    ssssssssssss: "none",
  })) {
    const match = store.view((tx) => findContainer(tx, name));
    t.is(typeof match === "string" ? match : match.id[0], expected, name);
  }
});
