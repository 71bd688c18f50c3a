import test from "ava";
import { dueData } from "../../../src/manager/volumes/core/removed-data.ts";
import type { VolumeView } from "../../../src/manager/volumes/core/volume-view.ts";
import { isPreviewVolume } from "../../../src/model/access/rules/volume-rules.ts";
import type { ClusterFacts } from "../../../src/model/access/rules/scope.ts";
import {
  makeNode,
  makeNodeDescription,
  makeStandby,
  makeVolumeHome,
  makeVolumeInventory,
  type Standby,
} from "../../../src/model/generated/types.ts";

const KEPT = ["h1", "h11"].map((nodeId) => ({
  name: `${nodeId}_db.replaced-00000000`,
  nodeId,
  removedMs: 0,
}));

/** Another volume has its home on h1, and its standby on h11. */
function nodesThatGiveUpData(record: Partial<Standby>): readonly string[] {
  const nodes = KEPT.map(({ nodeId: id }) =>
    makeNode({ id, description: makeNodeDescription({ hostname: id }) }),
  );
  const view: VolumeView = {
    nodes: {
      get: (id) => nodes.find((each) => each.id === id),
      all: () => nodes,
      byHostname: () => [],
    },
    services: { get: () => undefined, all: () => [] },
    tasks: { ofService: () => [], onNode: () => [], inSlot: () => [] },
    clusters: { all: () => [] },
    homes: { get: () => undefined, all: () => [makeVolumeHome({ nodeId: "h1", standbyId: "s" })] },
    inventoryOf: (id) => makeVolumeInventory({ names: [`${id}_db.replaced-00000000`] }),
    standbyOf: () => makeStandby({ nodeId: "h11", ...record }),
  };
  return dueData(view, KEPT, 0).map(({ nodeId }) => nodeId);
}

test("dueData: only the node whose pool lacks room gives up kept data", (t) => {
  const stuck = "its pool has 1MiB left and cannot grow, because its disk is nearly full";
  t.deepEqual(nodesThatGiveUpData({}), []);
  t.deepEqual(nodesThatGiveUpData({ spaceWarning: "a write did not fit its pool" }), []);
  t.deepEqual(nodesThatGiveUpData({ spaceWarning: stuck }), ["h1"]);
  t.deepEqual(nodesThatGiveUpData({ spaceWarning: `on h11, ${stuck}` }), ["h11"]);
  t.deepEqual(nodesThatGiveUpData({ error: "h11: its disk has no room for a pool" }), ["h11"]);
});

test("isPreviewVolume: the volumes of project pr-1_admin do not belong to preview pr-1", (t) => {
  const facts = {
    isPreview: (stack) => stack === "pr-1",
    volumeOwner: (family) => (family === "pr-1_db_data" ? "pr-1" : undefined),
  } satisfies Partial<ClusterFacts>;

  t.true(isPreviewVolume(facts, "pr-1_data"));
  t.true(isPreviewVolume(facts, "pr-1_db_data"));
  t.false(isPreviewVolume(facts, "pr-1_admin_data"));
  t.false(isPreviewVolume(facts, "shop_data"));
});
