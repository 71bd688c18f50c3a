import test from "ava";
import { until } from "../../node/machines.ts";
import { container, read, specOf, update } from "./deployer-cases.ts";
import { openRoleScene, type Send } from "./scene.ts";

const KEPT = "GET /skein/logs/shop_x_web?stdout=1";

test("history: each role reads the kept lines of its projects, and only an admin deletes them", async (t) => {
  const { admin, viewer, deployers } = await openRoleScene(t);
  const { shop, shop_x: other } = deployers;
  const { Spec } = await read<{ Spec: object }>(admin, "/swarm");
  const keep = async (send: Send, age: string): Promise<number> =>
    (await update(send, "/swarm", { ...Spec, Labels: { "skein.logs.keep": age } })).status;
  const statuses = [await keep(shop, "7d"), await keep(admin, "91d"), await keep(admin, "7d")];
  t.deepEqual(statuses, [403, 400, 200]);
  const talk = async (stack: string, key: string, word: string): Promise<void> => {
    const command = container({ Command: ["sh", "-c", `echo ${word}; exec sleep 60`] });
    const spec = specOf(stack, key, command, { Mode: { Replicated: { Replicas: 1 } } });
    t.is((await admin("POST /services/create", spec)).status, 201);
    await until("the line is kept", async () => (await admin(KEPT)).text.includes(word));
  };

  await talk("shop_x", "web", "private");
  await admin("DELETE /services/shop_x_web");
  t.regex((await other(KEPT)).text, /private/);
  t.is((await shop(KEPT)).status, 404);

  // Another project takes the name.
  await talk("shop", "x_web", "successor");
  for (const line of [KEPT, "GET /services/shop_x_web/logs?stdout=1&kept=1"]) {
    t.deepEqual((await shop(line)).text.match(/private|successor/g), ["successor"]);
    t.deepEqual((await viewer(line)).text.match(/private|successor/g), ["private", "successor"]);
  }
  t.notRegex((await admin("GET /services/shop_x_web/logs?stdout=1")).text, /private/);

  for (const send of [viewer, shop]) {
    t.is((await send("GET /skein/incidents")).status, 200);
    t.is((await send("DELETE /skein/logs/shop_x_web")).status, 403);
  }
  t.is((await admin("DELETE /skein/logs/other")).status, 404);
  t.is((await admin("DELETE /skein/logs/shop_x_web")).status, 200);
  t.is((await admin(KEPT)).status, 404);
  await admin("DELETE /services/shop_x_web");
});
