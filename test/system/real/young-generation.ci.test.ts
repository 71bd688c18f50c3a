import { execFile } from "node:child_process";
import { promisify } from "node:util";
import test from "ava";

const MODULE = new URL("../../../src/system/real/young-generation.js", import.meta.url).href;
/** Each turn's objects survive a collection, which is what makes V8 grow the young generation. */
const SCRIPT = `
  const { getHeapSpaceStatistics } = await import("node:v8");
  const { setImmediate } = await import("node:timers/promises");
  (await import(${JSON.stringify(MODULE)})).keepYoungGenerationSmall();
  const kept = [];
  const youngMibAfter = async (turns) => {
    for (let turn = 0; turn < turns; turn++) {
      kept.push(Array.from({ length: 1000 }, () => new Array(64).fill(0)));
      await setImmediate();
    }
    return getHeapSpaceStatistics().find((each) => each.space_name === "new_space").space_size >> 20;
  };
  console.log(JSON.stringify([await youngMibAfter(100), await youngMibAfter(200)]));`;

test("young generation: stays small beside a small heap, and grows beside a large one", async (t) => {
  const args = ["--max-semi-space-size=16", "--input-type=module", "-e", SCRIPT];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const [small = 0, large = 0] = JSON.parse(stdout) as number[];

  t.true(small <= 8, stdout);
  t.true(large > 8, stdout);
});
