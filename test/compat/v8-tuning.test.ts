import { execFileSync, spawnSync } from "node:child_process";
import test from "ava";
import { v8FlagsOf } from "../../compat/system/v8-tuning.ts";

const nameOf = (flag: string): string => flag.replace(/=.*/, "");

test("compat: v8FlagsOf: this version of Node.js accepts the flags of both roles", (t) => {
  const flags = [...v8FlagsOf("worker"), ...v8FlagsOf("manager")];
  const { status, stderr } = spawnSync(process.execPath, [...flags, "--eval", ""]);
  t.deepEqual({ status, stderr: String(stderr) }, { status: 0, stderr: "" });
});

test("compat: v8FlagsOf: a manager resets every flag of a worker to V8's default", (t) => {
  const help = execFileSync(process.execPath, ["--v8-options"], { encoding: "utf8" });
  const defaults = [...help.matchAll(/default: (\S+)/g)].map(([, flag = ""]) => flag);
  const changedNames = v8FlagsOf("worker").map(nameOf);
  const isChanged = (flag: string): boolean => changedNames.includes(nameOf(flag));
  t.deepEqual(v8FlagsOf("manager").filter(isChanged).sort(), defaults.filter(isChanged).sort());
});
