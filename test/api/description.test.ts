import { readFileSync } from "node:fs";
import test from "ava";
import { apiDocument, daemonRoutes } from "./support/all-routes.ts";
import { ApiScene } from "./support/api-scene.ts";
import { keyOf } from "./support/checked-routes.ts";
import { BOARD_ROUTES } from "../../src/api/board/board-routes.ts";

test("OpenAPI: describes exactly the registered routes", (t) => {
  const { paths } = apiDocument() as { paths: Record<string, object> };
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const keys = [...daemonRoutes(), ...BOARD_ROUTES].map((each) => keyOf(each).replace("*}", "}"));

  t.deepEqual([...new Set(keys)].sort(), described.sort());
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
