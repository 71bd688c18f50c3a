// Load: busy
import test from "ava";
import { must } from "../../../src/base/assert.ts";
import { PROCEDURES, runProcedure } from "./procedures.ts";
import { RecoveryScene } from "./scene.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();

const CHOSEN = process.env["RECOVERIES"] ?? "all";
const NAMES = Object.keys(PROCEDURES);

/** Each procedure gets the cluster that the previous one has recovered. */
let shared: RecoveryScene | undefined;

async function discard(): Promise<void> {
  await shared?.cluster[Symbol.asyncDispose]();
  shared = undefined;
}

test.after.always(discard);

for (const name of CHOSEN === "all" ? NAMES : CHOSEN.split(",")) {
  const procedure = must(PROCEDURES[name], `RECOVERIES: use "all", or some of ${NAMES.join()}`);
  rigTest(
    `recovery: after "${procedure.heading}", every node serves the site's rows`,
    async (t) => {
      const isNew = shared === undefined;
      const scene = (shared ??= await RecoveryScene.up());
      try {
        if (isNew) await scene.deploy();
        await scene.begin();
        await runProcedure(scene, procedure);
        await scene.untilRecovered();
        t.deepEqual(await scene.leftovers(), []);
      } catch (error) {
        t.log(
          String(error),
          await scene.describe().catch(String),
          ...scene.hosts.map((daemon) => daemon.log()),
        );
        await discard();
        throw error;
      }
    },
  );
}
