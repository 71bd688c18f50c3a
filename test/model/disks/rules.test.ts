import test from "ava";
import { limitedOptions } from "../../../src/model/disks/log-limits.ts";
import {
  currentImages,
  imageIdentity,
  recordOf,
  removalOrder,
  withUse,
} from "../../../src/model/disks/pulled-images.ts";
import { judgeDisks, withFullDisk } from "../../../src/model/disks/space.ts";
import {
  Mount_Type,
  TaskState,
  makeContainerSpec,
  makeDisk,
  makeEngineDescription,
  makeMount,
  makeProjectImage,
  type Disk,
  type Node,
} from "../../../src/model/generated/types.ts";
import { Balance } from "../../../src/scheduler/balance.ts";
import { webService } from "../../manager/support/cluster.ts";
import { counts, replicas, schedule } from "../../scheduler/support.ts";
import { node } from "../../support/build.ts";

const GIB = 2 ** 30;
const DIGEST = `sha256:${"ab".repeat(32)}`;

function fullNode(id: string): Node {
  const description = { ...node(id).description!, engine: makeEngineDescription() };
  return withFullDisk({ ...node(id), description }, "/ is short of space");
}

test("judgeDisks: counts bytes and inodes, and is slow to release a node", (t) => {
  const judge = (fields: Partial<Disk>, of = node("n1")): string | undefined =>
    judgeDisks(of, [makeDisk({ use: "engine", path: "/d", free: 50, total: 100, ...fields })]);

  t.is(judge({ free: 9 }), "/d is short of space");
  t.is(judge({ freeInodes: 9, totalInodes: 100 }), "/d is short of inodes");
  t.is(judge({ free: 11 }), undefined);
  t.truthy(judge({ free: 11 }, fullNode("n1")));
  t.is(judge({ free: 3 * GIB, total: 500 * GIB }), undefined);
  t.is(judge({ free: 0, use: "data" }), undefined);
});

test("scheduler: avoids a full node, unless it is the only one or may have the data", (t) => {
  const nodes = [fullNode("n1"), node("n2")];
  const mounts = [makeMount({ type: Mount_Type.VOLUME, source: "db", target: "/db" })];
  const container = makeContainerSpec({ mounts });
  const writers = replicas(1).map((each) => ({ ...each, spec: { ...each.spec, container } }));

  t.is(counts(schedule(nodes, replicas(4))), "n2:4");
  t.is(counts(schedule([fullNode("n1")], replicas(2))), "n1:2");
  t.is(counts(schedule(nodes, writers)), "n1:1");
});

test("Balance: moves no task to a full node", (t) => {
  const service = webService(4);
  const targets = [node("n1"), fullNode("n1")].map((empty) => {
    const balance = new Balance([empty, node("n2")]);
    for (const task of replicas(4, {
      serviceId: service.id,
      nodeId: "n2",
      state: TaskState.RUNNING,
    }))
      balance.addTask(task);
    return balance.findMove(service, "fill", () => true)?.toNodeId;
  });

  t.deepEqual(targets, ["n1", undefined]);
});

test("limitedOptions: limits only a json-file log that has no limit", (t) => {
  const json = (options = {}) => ({ name: "json-file", options });
  const limits = { "max-size": "10m", "max-file": "3" };

  t.deepEqual(limitedOptions(undefined, json()), limits);
  t.deepEqual(
    limitedOptions(json({ tag: "a" }), { name: "local", options: { "max-size": "1g" } }),
    { ...limits, tag: "a" },
  );
  t.is(limitedOptions(undefined, json({ "max-size": "1g" })), undefined);
  t.is(limitedOptions(json({ "max-size": "1g" }), json()), undefined);
  t.is(limitedOptions(undefined, { name: "journald", options: {} }), undefined);
});

test("recordOf: claims neither the user's image nor the user's tag that a pull has moved", (t) => {
  const before = new Map([["old", ["app:1"]]]);
  const after = new Map([
    ["old", []],
    ["new", ["app:1", "app@new"]],
  ]);
  const pull = { id: "new", before, after, nowMs: 1 };
  const own = new Map([["old", { id: "old", names: ["app:1"], pulledMs: 0, unusedSinceMs: 0 }]]);

  t.is(recordOf({ ...pull, id: "old" }, new Map()), undefined);
  t.deepEqual(recordOf(pull, new Map())?.names, ["app@new"]);
  t.deepEqual(recordOf(pull, own)?.names, ["app:1", "app@new"]);
});

test("imageIdentity: a spec's spelling matches the engine's", (t) => {
  t.is(imageIdentity("docker.io/library/redis"), imageIdentity("redis:latest"));
  t.is(imageIdentity(`host:5000/app:1@${DIGEST}`), imageIdentity(`host:5000/app@${DIGEST}`));
  t.is(imageIdentity("ab".repeat(7)), imageIdentity(DIGEST));
  t.not(imageIdentity("redis:7"), imageIdentity("redis:8"));
});

test("currentImages: a project needs the latest tag of each repository", (t) => {
  const pins = ["h:5/app:1", "h:5/db:1", "h:5/app:2"].map((name) =>
    makeProjectImage({ name, reference: name }),
  );

  t.deepEqual(currentImages(pins), ["h:5/app:2", "h:5/db:1"]);
});

test("removalOrder: lists the images by the end of their use", (t) => {
  const image = (id: string, unusedSinceMs: number) => ({
    id,
    names: [],
    pulledMs: 0,
    unusedSinceMs,
  });
  const records = [
    withUse(image("a", 0), false, 9),
    withUse(image("b", 1), true, 9),
    withUse(image("c", 2), false, 9),
  ];

  t.deepEqual(
    removalOrder(records).map(({ id }) => id),
    ["c", "a"],
  );
});
