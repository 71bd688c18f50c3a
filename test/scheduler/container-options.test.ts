import test from "ava";
import {
  makeAnnotations,
  makeEngineDescription,
  makeNodeDescription,
  type Node,
} from "../../src/model/generated/types.ts";
import type { Labels } from "../../src/model/labels/schema/label.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { supportLabels } from "../../src/model/node/container-support.ts";
import { RELEASE_FEATURES, featureLabels } from "../../src/model/node/features.ts";
import type { Round } from "../../src/scheduler/scheduler.ts";
import { node } from "../support/build.ts";
import { replicas, schedule } from "./support.ts";

const OLD = { [LABELS.version.key]: "0.1.0" };
const CURRENT = { ...OLD, ...featureLabels(RELEASE_FEATURES) };

function host(id: string, labels: Labels, engineVersion = "26.1"): Node {
  const engine = makeEngineDescription({ labels, engineVersion });
  return { ...node(id), description: makeNodeDescription({ hostname: id, engine }) };
}

const listing = (runtimes: string[], devices: string[]): Labels => ({
  ...CURRENT,
  ...supportLabels(["runc", ...runtimes], ["null", "tty1", ...devices]),
});

const NODES = [
  host("docker", {}),
  host("old", OLD),
  host("process", CURRENT, "process"),
  host("plain", listing([], ["dri", "dri/card0"])),
  host("rich", listing(["runsc", "nvidia"], ["fuse", "net", "dri", "dri/renderD128"])),
];

function place(labels: Labels, nodes = NODES): Round {
  const serviceAnnotations = makeAnnotations({ name: "web", labels });
  return schedule(
    nodes,
    replicas(10).map((task) => ({ ...task, serviceAnnotations })),
  );
}

const nodesOf = ({ placements }: Round): string =>
  [...new Set(placements.map(({ nodeId }) => nodeId))].sort().join(" ");

for (const [key, value, expected] of [
  ["privileged", "false", "docker old plain process rich"],
  ["privileged", "true", "plain rich"],
  ["device", "/dev/null,/dev/fuse:/dev/other", "rich"],
  ["device", "/dev/net/tun", "rich"],
  ["device", "/dev/dri/", "plain rich"],
  ["device", "/dev/dri/renderD128", "rich"],
  ["device", "/dev/loop7,/opt/device,vendor.com/class=one", "plain rich"],
  ["runtime", "runsc", "rich"],
  ["runtime", "io.containerd.kata.v2", "plain rich"],
  ["gpus", "all", "rich"],
  ["gpus", "driver=cdi,device=vendor.com/gpu=0", "plain rich"],
] as const) {
  test(`schedule: tasks with skein.${key}=${value} go to ${expected}`, (t) => {
    t.is(nodesOf(place({ [`skein.${key}`]: value })), expected);
  });
}

test("schedule: a node that lists no devices gets tasks with any device", (t) => {
  t.is(nodesOf(place({ "skein.device": "/dev/kvm" }, [host("a", CURRENT)])), "a");
});

test("schedule: a task that no node can run names the missing device, engine and feature", (t) => {
  const text = JSON.stringify(place({ "skein.device": "/dev/kvm" }));

  t.regex(text, /unsupported container option on 3 nodes/);
  t.regex(text, /needs device \/dev\/kvm on 2 nodes/);
  t.regex(text, /needs skeind --engine docker on 1 node/);
  t.regex(text, /container options, needs skeind 0.2.0 or newer/);
});
