import { spawn } from "node:child_process";
import { once } from "node:events";
import { pathToFileURL } from "node:url";
import test from "ava";

const CAUSES: Readonly<Record<string, string>> = {
  "an exception": `setImmediate(() => { throw new TypeError("a bug"); });`,
  "a rejected promise": `void Promise.reject(new TypeError("a bug"));`,
};

for (const [description, cause] of Object.entries(CAUSES)) {
  test(`exitOnUncaught: ${description} without a handler is logged with its stack and ends the process`, async (t) => {
    const at = (path: string): string => pathToFileURL(`build/src/${path}`).href;
    const program = `
      import { exitOnUncaught } from "${at("system/real/uncaught.js")}";
      import { realLog } from "${at("system/real/log.js")}";
      exitOnUncaught(realLog({ level: "info" }));
      setInterval(() => undefined, 1000);
      ${cause}`;
    const child = spawn(process.execPath, ["--input-type=module", "-e", program]);
    let output = "";
    child.stderr.setEncoding("utf8").on("data", (part: string) => (output += part));

    const [code] = (await once(child, "close")) as [number | null];

    t.is(code, 1);
    const line = JSON.parse(output) as Readonly<Record<string, string>>;
    t.is(line["msg"], "uncaught exception, exiting");
    t.regex(line["reason"] ?? "", /^TypeError: a bug\n +at /);
  });
}
