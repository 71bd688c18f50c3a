import { readFileSync } from "node:fs";
import test from "ava";

type Table = Readonly<Record<string, { readonly summary: string; readonly body?: unknown }>>;

async function released<T>(module: string, name: string): Promise<T> {
  const exports = (await import(`../../src/api/description/${module}.js`)) as object;
  return Reflect.get(exports, name) as T;
}

test("compat: apiDocument describes all routes without arguments", async (t) => {
  const apiDocument = await released<() => object>("document", "apiDocument");

  t.is(
    `${JSON.stringify(apiDocument(), null, 2)}\n`,
    readFileSync("docs/reference/openapi.json", "utf8"),
  );
});

test("compat: the tables of operations are keyed by method and path, and name the schema body", async (t) => {
  const all = await released<Table>("document", "OPERATIONS");
  const keysOf = async (name: string): Promise<readonly string[]> =>
    Object.keys(await released<Table>(`${name}-operations`, `${name.toUpperCase()}_OPERATIONS`));

  t.is(typeof all["POST /services/create"]?.body, "function");
  t.false("GET /networks/" in all);
  t.is((await keysOf("cluster")).length, 20);
  t.is((await keysOf("monitoring")).length, 4);
  t.true((await keysOf("object")).includes("GET /tasks/{id}/logs"));
  t.true((await keysOf("backup")).includes("POST /swarm/rejoin"));
  t.true((await keysOf("board")).includes("POST /board/api/run"));
});
