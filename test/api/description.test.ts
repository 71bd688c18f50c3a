import { readFileSync } from "node:fs";
import test from "ava";
import { OPERATIONS, apiDocument } from "../../src/api/description/document.ts";
import { LocalEngine } from "../../src/api/engine/local-engine.ts";
import { EventRing } from "../../src/api/events/event-ring.ts";
import { apiRoutes } from "../../src/api/routes.ts";
import { Prng } from "../../src/base/prng.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { SILENT_LOG } from "../manager/support/test-store.ts";
import { SimEntropy } from "../sim/entropy.ts";
import { ApiScene } from "./support/api-scene.ts";
import { keyOf } from "./support/checked-routes.ts";
import { SoloNode } from "./support/solo-node.ts";
import { withFeatures } from "./support/with-features.ts";

test("OpenAPI: describes exactly the registered routes", (t) => {
  const deps = { clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG };
  const node = new SoloNode(deps);
  const engine = new LocalEngine("/nowhere.sock", realClock);
  const ring = new EventRing(node, realClock);
  const routes = apiRoutes(withFeatures({ ...deps, node }), engine, ring);
  ring.close();
  engine.close();

  t.deepEqual([...new Set(routes.map(keyOf))].sort(), Object.keys(OPERATIONS).sort());
});

test("docs/reference/openapi.json: is up to date (regenerate with npm run docs)", (t) => {
  t.is(
    readFileSync("docs/reference/openapi.json", "utf8"),
    `${JSON.stringify(apiDocument(), null, 2)}\n`,
  );
});

test("OpenAPI: the daemon serves the document, and all references resolve", async (t) => {
  await using scene = await ApiScene.open();
  const { status, text } = await scene.get("/skein/openapi.json");
  const document = JSON.parse(text) as { components: { schemas: Record<string, object> } };
  const names = [...text.matchAll(/#\/components\/schemas\/(\w+)/g)].map(([, name = ""]) => name);

  t.is(status, 200);
  t.true(names.length > 100);
  t.deepEqual(
    names.filter((name) => Object.keys(document.components.schemas[name] ?? {}).length === 0),
    [],
  );
});
