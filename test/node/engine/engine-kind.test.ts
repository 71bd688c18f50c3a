import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { chooseEngine, resolveEngine, writeEngine } from "../../../src/node/engine/engine-kind.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";

test("resolveEngine: defaults to the recorded engine, then to Docker", (t) => {
  const unchanged = { isChanged: false };
  const docker = { kind: "docker", ...unchanged } as const;
  const processes = { kind: "process", ...unchanged } as const;

  t.deepEqual(resolveEngine(undefined, undefined, false), docker);
  t.deepEqual(resolveEngine("auto", undefined, true), docker);
  t.deepEqual(resolveEngine("process", undefined, false), processes);
  t.deepEqual(resolveEngine(undefined, processes, true), processes);
  t.deepEqual(resolveEngine("auto", processes, true), { kind: "docker", isChanged: true });
  // A member from the first release has no record and is assumed to have used Docker.
  t.deepEqual(resolveEngine("process", undefined, true), { kind: "process", isChanged: true });
});

test("chooseEngine: an engine change stays recorded until earlier tasks are rejected", async (t) => {
  const stateDirectory = mkdtempSync(join(tmpdir(), "skein-engine-"));
  t.teardown(() => rmSync(stateDirectory, { recursive: true }));
  writeFileSync(join(stateDirectory, "state.json"), "{}");
  const choose = (engine?: "docker" | "process"): ReturnType<typeof chooseEngine> =>
    chooseEngine({ engine, stateDirectory }, SILENT_LOG);

  t.deepEqual(await choose(), { kind: "docker", isChanged: false });
  t.deepEqual(await choose("process"), { kind: "process", isChanged: true });
  t.deepEqual(await choose(), { kind: "process", isChanged: true });
  await writeEngine(stateDirectory, { kind: "process", isChanged: false });
  t.deepEqual(await choose(), { kind: "process", isChanged: false });

  writeFileSync(join(stateDirectory, "engine.json"), "{");
  await t.throwsAsync(choose(), { message: /engine\.json does not name this node's engine/ });
});
