import test from "ava";
import { VOLUMES_PATH } from "../../../src/volumes/cli/volume-client.ts";
import { skein, type Outcome } from "../../cli/run-in-process.ts";
import { web } from "./samples.ts";
import { runOptions } from "./support.ts";

/** The volume is in use for the first `refusals` requests. */
function down(refusals: number): Promise<Outcome> {
  const files = { "compose.yaml": web("volumes: [data:/data]", "volumes: {data: }") };
  const lists = ["services", "tasks", "networks", "secrets", "configs", "nodes"];
  let requests = 0;
  return skein(["down", "-v"], {
    ...runOptions({ files }, "/shop"),
    routes: {
      ...Object.fromEntries(lists.map((kind) => [`GET /${kind}`, { json: [] }])),
      [`GET ${VOLUMES_PATH}`]: { json: [{ Name: "shop_data" }] },
      [`DELETE ${VOLUMES_PATH}/shop_data`]: () =>
        requests++ < refusals
          ? { status: 409, message: "h1: remove shop_data: volume is in use - [51ac]" }
          : { json: {} },
    },
  });
}

test("down -v: waits until the node has removed the container that used a volume", async (t) => {
  const { code, stderr } = await down(3);

  t.is(code, 0, stderr);
});

test("down -v: reports a volume that stays in use", async (t) => {
  const { code, stderr } = await down(Infinity);

  t.is(code, 1);
  t.regex(stderr, /volume is in use/);
});
