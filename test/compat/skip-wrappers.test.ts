import { execFile } from "node:child_process";
import { promisify } from "node:util";
import test from "ava";

const urlOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);

/** Reports for both kinds of wrapper whether it is installed. */
async function wrapped(firstLine: string): Promise<string> {
  const script = `${firstLine}
    import { types } from "node:util";
    import { isJob } from ${urlOf("../../src/manager/orchestrator/mode.js")};
    import { admit } from ${urlOf("../../src/rpc/authorize.js")};
    console.log([isJob, admit].map(types.isProxy).join());`;
  const args = ["--input-type=module", "-e", script];
  return (await promisify(execFile)(process.execPath, args)).stdout.trim();
}

test("compat: benchmarks import src/ without its wrappers", async (t) => {
  t.is(await wrapped(""), "true,true");
  t.is(await wrapped(`import ${urlOf("../../bench/without-wrappers.js")};`), "false,false");
});
