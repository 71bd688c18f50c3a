import { ProjectFolder } from "../projects/project-folder.ts";
import { send } from "../proxy/client.ts";
import { ProxyScene } from "../proxy/scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";

const rigTest = await rigTests();
const SITE = "shop.test";
const PATIENCE = { withinMs: 180_000, everyMs: 500 };
const SERVER = `mkdir -p /www/cgi-bin; cd /www/cgi-bin
printf '#!/bin/sh\\necho Status: 200 Answer; echo' > index.cgi; chmod +x index.cgi
exec httpd -f -p 8000 -h /www`;

rigTest("status: its advice undoes a release that answers with errors", async (t) => {
  await using scene = await ProxyScene.up(1, 1);
  const folder = await ProjectFolder.create(scene.manager, "shop");
  const web = {
    image: IMAGE,
    init: true,
    command: ["sh", "-c", SERVER],
    "x-skein": { route: `${SITE}:8000`, probe: "off" },
  };
  const visit = async () => (await send(scene.target(SITE, 1)).catch(() => undefined))?.status;
  const untilServed = () => until("the site works", async () => (await visit()) === 200, PATIENCE);
  await folder.write("compose.yaml", JSON.stringify({ services: { web } }));
  await folder.run("skein up");
  await untilServed();

  await folder.replace("compose.yaml", "Status: 200", "Status: 500");
  await folder.run("skein up");
  let printed = "";
  const isFailing = async () => {
    await visit();
    printed += (await folder.attempt("skein status")).stdout;
    return printed.includes("is failing");
  };
  await until("status reports the errors", isFailing, PATIENCE);

  t.regex(printed, /shop_web runs, but its visitors get only errors/);
  await folder.run(/release 2, run "(.+?)"/.exec(printed)![1]!);
  await untilServed();
});
