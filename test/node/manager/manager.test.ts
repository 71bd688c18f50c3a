import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "ava";
import { Machine, until } from "../machines.ts";

test("runManager: recovers after it could not save its raft id", async (t) => {
  const [machine] = (await Machine.boot(t, 1)) as [Machine];
  await machine.init();
  await machine.stop();
  const path = join(machine.path, "state.json");
  const state = JSON.parse(readFileSync(path, "utf8")) as object;
  writeFileSync(path, JSON.stringify({ ...state, raftId: undefined }));
  // A directory in place of the temporary file makes every save fail.
  mkdirSync(`${path}.new`);

  await machine.start();
  await until("the save has failed", () => machine.daemon.status().error.includes("Cannot write"));
  rmdirSync(`${path}.new`);
  await until("the manager leads", () => machine.leads());

  t.regex(readFileSync(path, "utf8"), /"raftId"/);
});
