import test from "ava";
import { UpdateStatus_UpdateState } from "../../../../src/model/generated/types.ts";
import { Site, web } from "./site.ts";

const TERMINAL = { answer: "", isTerminal: true };
/** Without a monitor period of its own. */
const DEFAULTS = { deploy: {} };

for (const [condition, line, options, settings, state] of [
  ["on a terminal", "up", TERMINAL, {}, "UPDATING"],
  ["in a script", "up", {}, {}, "COMPLETED"],
  ["with its output in a pipe", "up", { answer: "" }, {}, "COMPLETED"],
  ["with --wait", "up --wait", TERMINAL, {}, "COMPLETED"],
  ["with probe: off", "up", TERMINAL, { probe: "off" }, "COMPLETED"],
] as const) {
  const when = state === "UPDATING" ? "once the new version serves" : "after the monitor period";
  test.serial(`up: ${condition}, it ends ${when}`, async (t) => {
    await using site = await Site.open({ web: web("serve 0", DEFAULTS, settings) });

    site.shop.write({ web: web("serve 1", DEFAULTS, settings) });
    await site.shop.must("admin", line, options);

    t.true(site.running().includes("serve 1"));
    t.is(site.service.updateStatus?.state, UpdateStatus_UpdateState[state]);
  });
}

test.serial("up: on a terminal, a crash at the start exits with 1", async (t) => {
  await using site = await Site.open({ web: web("serve 0", DEFAULTS) });

  site.shop.write({ web: web("sleep 300 3", DEFAULTS) });

  t.is((await site.shop.run("admin", "up", TERMINAL)).code, 1);
});
