// Load: alone
import { rigTests } from "../rig/guard.ts";
import { ZONE, startBind } from "./bind.ts";
import {
  SITE,
  copyRecipe,
  deploySite,
  rebootAll,
  startHosts,
  startVisitor,
  untilPrinted,
} from "./scene.ts";
import { lookUp } from "./visitor.ts";

const rigTest = await rigTests();

const TTL_S = 5;

rigTest("entry: with BIND, no reboot fails a request", async (t) => {
  t.timeout(1_200_000);
  await using scene = await startHosts(["bind"]);
  const server = scene.laptop.address;
  await copyRecipe(scene, "nsupdate", "bind", {
    "key.conf": await startBind(scene.laptop),
    ".env": `SERVER=${server}\nZONE=${ZONE}\nNAMES=${SITE}\nTTL=${TTL_S}\nWAIT=${TTL_S + 1}s`,
  });
  await deploySite(scene);
  await scene.sh("cd ../dns && skein up");
  await untilPrinted(scene, "skein entry; skein job logs dns_update", /has applied the list/);
  using visitor = await startVisitor(scene, () => lookUp(server, SITE));

  const hooks = "--before 'echo before >> hooks' --after 'echo after >> hooks'";
  const output = await rebootAll(t, scene, visitor, hooks);
  t.log(output);
  t.regex(output, /Waiting for the visitors of host\d to leave: dns_update has removed/);
  t.is(await scene.sh("xargs < hooks"), "before after before after before after");
  t.notRegex(await scene.sh("skein entry"), /withdrawn|held/);
});
