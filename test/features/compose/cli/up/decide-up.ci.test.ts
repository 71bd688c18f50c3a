import { existsSync } from "node:fs";
import test from "ava";
import { PathScene } from "./path-scene.ts";

/** Returns the keys under which `value` has a function, or an instance of a class. */
function activeKeys(value: unknown, key = "", seen = new Set<unknown>()): readonly string[] {
  if (typeof value === "function") return [key];
  if (typeof value !== "object" || value === null || seen.has(value)) return [];
  seen.add(value);
  if (ArrayBuffer.isView(value)) return [];
  if (value instanceof Map || value instanceof Set || Array.isArray(value))
    return [...(value as Iterable<unknown>)].flatMap((each) => activeKeys(each, key, seen));
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value) as object)) return [key];
  return Object.entries(value).flatMap(([name, each]) => activeKeys(each, name, seen));
}

test("up: the plan is plain data, and deciding creates nothing", async (t) => {
  await using scene = await PathScene.open();
  scene.write("site.conf", "listen 80");
  await scene.plan({ db: ["./data:/data"], web: ["./site.conf:/etc/site.conf:ro"] });

  const plan = await scene.decide();

  t.deepEqual([...plan.started.keys()], ["db", "web"]);
  // These two belong to the parsed files, and change nothing.
  t.deepEqual([...new Set(activeKeys(plan))].sort(), ["lookup", "readService"]);
  t.false(existsSync(scene.path("data")));
  t.deepEqual((await scene.api.get("/services")).json(), []);
});
