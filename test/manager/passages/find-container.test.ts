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

test("findContainer: a deployer's container name takes nothing from another project", async (t) => {
  const store = new MemoryStore();
  await store.update((tx) => {
    for (const [name, containerName] of [
      ["bank_db", ""],
      ["shop_a", "bank-db-1"],
      ["shop_b", "postgres"],
      ["shop_c", "shop-cache"],
    ] as const) {
      const [stack = "", key = ""] = name.split("_");
      const labels = {
        ...{ [STACK_LABEL]: stack, [LABELS.composeService.key]: key },
        ...(containerName && {
          [LABELS.containerName.key]: containerName,
          [LABELS.confined.key]: "",
        }),
      };
      const spec = makeServiceSpec({ annotations: makeAnnotations({ name, labels }) });
      tx.create("service", makeService({ id: name, spec }));
      if (stack === "bank") continue;
      const made = task(key.repeat(25), { serviceId: name, slot: 1, state: TaskState.RUNNING });
      const container = makeContainerStatus({ containerId: key });
      tx.create("task", { ...made, status: { ...made.status, container } });
    }
  });
  const find = (name: string, stacks: readonly string[] = []): string => {
    const match = store.view((tx) => findContainer(tx, name, stacks));
    return typeof match === "string" ? match : match.serviceId;
  };

  t.deepEqual(
    [find("bank-db-1"), find("postgres"), find("postgres", ["shop"]), find("shop-cache")],
    ["none", "none", "shop_b", "shop_c"],
  );
});
