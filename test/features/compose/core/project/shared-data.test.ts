import test from "ava";
import { withSharedData } from "../../../../../src/features/compose/core/up/shared-data.ts";
import { makeNode } from "../../../../../src/model/generated/types.ts";
import { translate } from "./support.ts";

const HOMES = { shop_one: "h1", shop_two: "h2", "shop_db.own.1": "h2", "shop_web.own.2": "h2" };

const CLUSTER = {
  nodes: ["h1", "h2"].map((id) => makeNode({ id })),
  ownId: "h1",
  isOnNode: true,
  hasHomes: true,
  hasGroups: true,
  data: new Map(
    Object.entries(HOMES).map(([name, id]) => [
      name,
      { nodeIds: [id], directory: undefined, isMounted: false },
    ]),
  ),
};

for (const [db, web, isAccepted] of [
  ["one:/a, two:/b", "", false],
  ["one:/a, /own", "", false],
  ["new:/a, /own", "new:/a, one:/b", false],
  ["two:/a, /own", "one:/a, /own", true],
] as const) {
  test(`up: with data on two nodes, the mounts [${db}] and [${web}] are ${isAccepted ? "accepted" : "refused"}`, async (t) => {
    const { project } = await translate(`
services: {db: {image: a, volumes: [${db}]}, web: {image: a, volumes: [${web}]}}
volumes: {one: , two: , new: }`);

    const result = withSharedData("shop", project.model, CLUSTER);

    t.regex(result.ok ? "" : result.error, isAccepted ? /^$/ : /skein volume move/);
  });
}
