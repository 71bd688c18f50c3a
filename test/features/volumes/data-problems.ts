import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { VolumeScene } from "./scene.ts";
import { grouped, mounting, withDirectory } from "../../support/volumes.ts";

const { ACTIVE, DRAIN, PAUSE } = NodeSpec_Availability;
const PATH = "/srv/files";

export interface DataProblem {
  /** Matches the sentence of `explain db`. */
  readonly text: RegExp;
  /** Number of commands and labels that the sentence offers. */
  readonly ways: number;
  /** Stands for NODE. The default is w2. */
  readonly node?: string;
  readonly cause: (scene: VolumeScene) => Promise<unknown>;
}

/** Starts `db` with the volume `data` on w1. */
export async function withDatabase(): Promise<VolumeScene> {
  const scene = await VolumeScene.up();
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data"]);
  scene.volumesOn("w1").write("data", "rows");
  return scene;
}

/** Deletes the volume during a reboot. */
export async function loseVolume(
  scene: VolumeScene,
  host: string,
  { isCreatedAgain = false } = {},
): Promise<void> {
  const machine = scene.cluster.machine(host);
  machine.losePower();
  machine.engine.volumes.remove("data");
  if (isCreatedAgain) machine.engine.volumes.create("data");
  await scene.recover(host);
}

/** Replaces `db` with one that mounts `other`. Each copy is plain or external. */
async function mountOther(
  scene: VolumeScene,
  copies: Record<string, boolean>,
  more: readonly string[] = [],
): Promise<void> {
  await scene.remove("db");
  for (const [host, isPlain] of Object.entries(copies)) await scene.addCopy("other", host, isPlain);
  await scene.create("db", [...more, "other"]);
}

/** Replaces `db` with one that mounts a directory of w1. */
async function mountDirectory(
  scene: VolumeScene,
  { hasHome = true, host = "" } = {},
): Promise<void> {
  await scene.remove("db");
  scene.volumesOn("w1").setPath(PATH, "rows");
  if (hasHome) await scene.labelNode("w1", { "skein.path.files": PATH });
  const spec = mounting("db", [], { constraints: host ? [`node.hostname==${host}`] : [] });
  await scene.do(() => scene.cluster.operator.declare(withDirectory(spec, "files", PATH)));
}

async function leaveOnlyW1(scene: VolumeScene): Promise<void> {
  for (const host of ["w2", "w3"]) await scene.setAvailability(host, PAUSE);
}

/** Every problem with data for which `explain` prints a command or a label. */
export const DATA_PROBLEMS: Readonly<Record<string, DataProblem>> = {
  "the home is down": {
    text: /is on w1, which is down: /,
    ways: 3,
    async cause(scene) {
      await scene.addCopy("data", "w2");
      await scene.lose("w1");
    },
  },
  "the home is drained": {
    text: /which is drained: /,
    ways: 2,
    cause: (scene) => scene.setAvailability("w1", DRAIN),
  },
  "the home is paused": {
    text: /which is paused: /,
    ways: 2,
    cause: (scene) => scene.setAvailability("w1", PAUSE),
  },
  "the home was removed": {
    text: /was on w2, which was removed: .* superseded/,
    ways: 3,
    async cause(scene) {
      await scene.move("data", "w2");
      await scene.lose("w2");
      await scene.do(() => scene.cluster.operator.removeNode(scene.idOf("w2")));
    },
  },
  "the volume has vanished": {
    text: /has vanished from w1/,
    ways: 2,
    async cause(scene) {
      await leaveOnlyW1(scene);
      await loseVolume(scene, "w1");
    },
  },
  "one of two volumes has vanished": {
    text: /has vanished from w1/,
    ways: 2,
    async cause(scene) {
      await mountOther(scene, {}, ["data"]);
      await scene.create("filler", [], { replicas: 2, constraints: ["node.hostname==w1"] });
      await loseVolume(scene, "w1");
    },
  },
  "the volume was created again": {
    text: /on w1 was created again/,
    ways: 2,
    cause: (scene) => loseVolume(scene, "w1", { isCreatedAgain: true }),
  },
  "the disk is full": {
    text: /disk of volume data on w1 is full/,
    ways: 1,
    cause: (scene) => scene.do(async () => scene.volumesOn("w1").change("data", { isFull: true })),
  },
  "a restored home was superseded": {
    text: /on w1 was superseded by another copy/,
    ways: 2,
    async cause(scene) {
      scene.volumesOn("w1").mark("data", true);
      await scene.addCopy("data", "w2");
      await scene.restart("db");
    },
  },
  "several nodes have a copy": {
    text: /is on several nodes/,
    ways: 2,
    cause: (scene) => mountOther(scene, { w1: true, w2: true }),
  },
  "the service has written another copy": {
    text: /is on several nodes/,
    ways: 2,
    node: "w1",
    async cause(scene) {
      await scene.setLabels("db", { "skein.volumes": "any" });
      for (const availability of [DRAIN, ACTIVE]) await scene.setAvailability("w1", availability);
      await scene.setLabels("db", {});
    },
  },
  "one copy is local and one external": {
    text: /is local on w2, but has a driver/,
    ways: 2,
    cause: (scene) => mountOther(scene, { w1: false, w2: true }),
  },
  "two volumes are on different nodes": {
    text: /but volume other is not/,
    ways: 1,
    cause: (scene) => mountOther(scene, { w2: true }, ["data"]),
  },
  "the home cannot take the task": {
    text: /which cannot take the task/,
    ways: 2,
    async cause(scene) {
      await scene.remove("db");
      await scene.create("db", ["data"], { constraints: ["node.hostname!=w1"] });
    },
  },
  "only a superseded copy's node is left": {
    text: /needs a node without a superseded copy/,
    ways: 1,
    async cause(scene) {
      await leaveOnlyW1(scene);
      await scene.lose("w1");
      await scene.setHome("data");
      await scene.recover("w1");
    },
  },
  "a second replica has no node": {
    text: /has one writer on its home/,
    ways: 1,
    async cause(scene) {
      await leaveOnlyW1(scene);
      await scene.do(() => scene.cluster.operator.scale("db", 2));
    },
  },
  "a second replica has its own copy": {
    text: /has its own copy/,
    ways: 2,
    cause: (scene) => scene.do(() => scene.cluster.operator.scale("db", 2)),
  },
  "a reader uses another copy": {
    text: /uses another copy of volume data/,
    ways: 1,
    async cause(scene) {
      await scene.remove("db");
      await scene.create("writer", ["data"]);
      await scene.create("db", ["data"], {
        labels: { "skein.volumes": "any" },
        mount: { readonly: true },
      });
      await scene.setLabels("db", {});
    },
  },
  "a directory has vanished": {
    text: /has vanished from w1/,
    ways: 2,
    async cause(scene) {
      await mountDirectory(scene);
      scene.volumesOn("w1").setPath(PATH);
      await scene.restart("db");
    },
  },
  "a directory was created again": {
    text: /on w1 was created again/,
    ways: 2,
    async cause(scene) {
      await mountDirectory(scene);
      scene.volumesOn("w1").change("files", { identity: "other/1" });
      await scene.restart("db");
    },
  },
  "a directory's home is down": {
    text: /is on w1, which is down: /,
    ways: 2,
    async cause(scene) {
      await mountDirectory(scene);
      await scene.lose("w1");
    },
  },
  "a directory has no home": {
    text: /files has no home/,
    ways: 1,
    node: "w1",
    cause: (scene) => mountDirectory(scene, { hasHome: false }),
  },
  "a directory's home cannot take the task": {
    text: /which cannot take the task/,
    ways: 1,
    cause: (scene) => mountDirectory(scene, { host: "w2" }),
  },
  "a volume has a directory's name": {
    text: /has the name of the directory/,
    ways: 1,
    async cause(scene) {
      await scene.create("former", ["files"]);
      await scene.remove("former");
      await mountDirectory(scene);
    },
  },
  "a group's node has a superseded copy": {
    text: /belongs beside/,
    ways: 2,
    async cause(scene) {
      await mountOther(scene, {}, ["data"]);
      await scene.remove("db");
      await scene.setHome("other");
      await scene.create("db", ["data", "other"], { labels: grouped(["data", "other"]) });
    },
  },
  "no node suits a group": {
    text: /meets the constraints of all services/,
    ways: 1,
    async cause(scene) {
      await scene.remove("db");
      await scene.create("db", ["other"], { labels: grouped(["other"], ["node.hostname==none"]) });
    },
  },
  "homes are off": {
    text: /would get an empty volume/,
    ways: 1,
    async cause(scene) {
      await scene.setClusterLabels({});
      await mountOther(scene, {});
    },
  },
};
