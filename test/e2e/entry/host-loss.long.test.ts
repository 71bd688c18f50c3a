// Load: alone
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { tagOf } from "../projects/debian-images.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { ZONE, startBind } from "./bind.ts";
import {
  NAMES,
  PROXY_FLAGS,
  SITE,
  SLOW,
  copyRecipe,
  startHosts,
  startVisitor,
  switchOffInTurn,
  untilPrinted,
} from "./scene.ts";
import { lookUp } from "./visitor.ts";

const rigTest = await rigTests();

const PAGE = readFileSync("docs/start/tutorial.md", "utf8");
const STEPS = PAGE.split(/^## /m).filter((section) => /^\d\. /.test(section));
const BLOCK = /^```(\w*)\n([^]*?)^```/gm;
const VOLUME = "skein volume ls --format '{{.Home}} {{.Standby}}'";
/** The home, then a standby whose copy is less than 20 s old. */
const PROTECTED = /^(host\d) host\d \(1?\d s\w* old\)$/m;

/** Replaces the page's public names and images with the rig's. */
function adapt(text: string, server: string): string {
  return text
    .replace("FROM python:3-alpine", `FROM ${tagOf("python")}`)
    .replace(/^RUN pip .*/m, "")
    .replace("image: postgres:17", `image: ${tagOf("postgres")}\n    pull_policy: never`)
    .replace("skein proxy enable", `$& ${PROXY_FLAGS}`)
    .replace("ns1.example.org", server)
    .replace("ZONE=example.org", `ZONE=${ZONE}`)
    .replace("shop.example.org", SITE);
}

rigTest("host loss: the manual's site is served within 90 s after any host is off", async (t) => {
  t.timeout(1_800_000);
  await using scene = await startHosts(["python", "postgres", "bind"]);
  await scene.addLoopDevices();
  const server = scene.laptop.address;
  await copyRecipe(scene, "nsupdate", "bind", { "key.conf": await startBind(scene.laptop) });
  for (const [, language, block = ""] of STEPS.flatMap((step) => [...step.matchAll(BLOCK)])) {
    const text = adapt(block, server);
    if (language === "sh") t.log(await scene.sh(text));
    else if (language !== "console")
      await writeFile(join(scene.folder, /^# (.+)/.exec(text)![1]!), text);
  }
  await untilPrinted(scene, VOLUME, PROTECTED);
  await untilPrinted(scene, "skein entry", /has applied the list/);
  using visitor = await startVisitor(scene, () => lookUp(server, SITE));

  const remaining = new Set(scene.systems);
  await switchOffInTurn(t, scene, visitor, {
    limitMs: 90_000,
    // The worst case: the database's host, unless that has had its turn.
    async choose() {
      const [, home] = PROTECTED.exec(await untilPrinted(scene, VOLUME, PROTECTED))!;
      const atHome = scene.systems[NAMES.indexOf(home!)]!;
      const system = remaining.has(atHome) ? atHome : [...remaining][0]!;
      remaining.delete(system);
      t.log(`the database is on ${home}`);
      return system;
    },
    untilInUse: ({ host }) =>
      until(
        `DNS has ${host.name}`,
        async () => (await lookUp(server, SITE)).some(({ address }) => address === host.address),
        SLOW,
      ),
  });
});
