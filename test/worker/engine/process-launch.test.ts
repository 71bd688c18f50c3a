import { constants } from "node:os";
import test from "ava";
import { signalOf } from "../../../src/worker/engine/processes/process-launch.ts";
import { runWithFewDescriptors } from "../../support/exhausted-process.ts";
import { testNeeding } from "../../support/requirements.ts";

testNeeding("Linux")(
  "planLaunch: without file descriptors, looking up a user fails with a temporary error",
  async (t) => {
    const printed = await runWithFewDescriptors(`
    const { planLaunch } = await load("worker/engine/processes/process-launch");
    const spec = { command: ["true"], args: [], dir: "", env: [], user: "root:root" };
    exhaust();
    const { code } = await planLaunch(spec, {}).catch((error) => error);
    recover();
    console.log(code, JSON.stringify((await planLaunch(spec, {})).user));`);
    t.is(printed, 'unavailable {"uid":0,"gid":0}\n');
  },
);

test("signalOf: accepts full names, short names and numbers", (t) => {
  t.deepEqual(["", "SIGTERM", "int", String(constants.signals.SIGUSR1)].map(signalOf), [
    "SIGTERM",
    "SIGTERM",
    "SIGINT",
    "SIGUSR1",
  ]);
});
