import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test from "ava";
import { AlertsService } from "../../src/wire/generated/services.ts";
import { openRoleScene } from "../api/access/scene.ts";
import { skein } from "../cli/run-in-process.ts";
import { Machine, until } from "../node/machines.ts";
import { backUp, restore } from "../node/state-backup/support.ts";

test("alerts: only an admin sets them, they start without a restart, and no copy has them", async (t) => {
  const requests: string[] = [];
  const server = createServer(({ method, url }, response) => {
    requests.push(`${method} ${url}`);
    response.writeHead(url?.includes("moved") === true ? 302 : 200, { Location: "/" }).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/SECRET`;
  const { admin, adminSocket, viewer, deployers, machine, log } = await openRoleScene(t);
  const alerts = (...args: string[]) =>
    skein(["alerts", ...args], { host: `unix://${adminSocket}`, input: url });

  for (const send of [viewer, deployers.shop]) {
    t.like(await send("POST /skein/alerts", { URL: url }), { status: 403 });
    for (const line of ["GET /skein/alerts", "DELETE /skein/alerts", "POST /skein/alerts/test"])
      t.like(await send(line), { status: 403 });
  }
  const refused = [await alerts("set", `${url}/moved`), await alerts("set", "")];
  t.regex(refused.map(({ stderr }) => stderr).join(), /status 302[^]*URL is empty/);
  t.deepEqual(requests.splice(0), ["POST /SECRET/moved"]);

  const set = await alerts("set", "--ping", `${url}/ping`, "-");
  t.regex(set.stdout, /pinged every 1m0s/);
  await until("a ping follows the tests", () => requests.length >= 3);
  t.deepEqual(requests.slice(0, 3).sort(), [
    "GET /SECRET/ping",
    "GET /SECRET/ping",
    "POST /SECRET",
  ]);
  const shown = [
    refused,
    set,
    await admin("GET /skein/alerts"),
    await admin("GET /swarm"),
    log.lines,
  ];
  t.notRegex(JSON.stringify(shown), /SECRET/);

  const [, copy] = (await Machine.boot(t, 2)) as [Machine, Machine];
  await restore(copy, await backUp(machine));
  t.like(await copy.control(AlertsService.Get, {}), { host: "", pingHost: "" });
  t.regex((await alerts("off", "--ping")).stdout, /are posted to .*\nA dead cluster/);
});
