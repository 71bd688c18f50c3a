import test from "ava";
import { labelCommand } from "../../../src/model/node/missing-labels.ts";
import { node } from "../../support/build.ts";

const NODE = node("n1", { labels: { zone: "a" } });
const VIEW = { nodes: { get: () => NODE, byHostname: () => [NODE] } };

test("labelCommand: adds only the labels that are missing", (t) => {
  t.is(
    labelCommand(VIEW, NODE, ["node.labels.zone==a", "node.labels.db == true"]),
    "skein node update --label-add db=true host-n1",
  );
});

for (const constraint of [
  "node.labels.zone==b",
  "node.labels.zone!=a",
  "node.hostname==other",
  "engine.labels.db==true",
  "node.labels.db==$(reboot)",
  "node.labels.skein.ssh==evil",
  "node.labels.skein.path.files==etc",
]) {
  test(`labelCommand: offers nothing for ${constraint}`, (t) => {
    t.is(labelCommand(VIEW, NODE, ["node.labels.ssd==true", constraint]), undefined);
  });
}
