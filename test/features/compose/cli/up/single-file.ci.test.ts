import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import test from "ava";
import { pack } from "tar-stream";
import { EngineClient } from "../../../../../src/cli/client/client.ts";
import { compareVolume } from "../../../../../src/features/compose/cli/data/compare-volume.ts";
import type { HostPath } from "../../../../../src/features/compose/core/up/host-path.ts";
import { sendingOf } from "../../../../../src/features/compose/core/up/path-changes.ts";
import type { PathRecord } from "../../../../../src/features/compose/core/up/path-records.ts";
import { SINGLE_FILE } from "../../../../../src/model/task/origins.ts";
import { RecordedDaemon } from "../../../../cli/recorded-daemon.ts";
import { inProcessCli } from "../../../../cli/run-in-process.ts";

const NAME = "shop_settings-0ba0364a.file";

/** Each step has the contents of the local file and of the volume's. Returns the action of each. */
async function actionsOf(
  steps: readonly (readonly [here: string, there: string])[],
  kind: HostPath["kind"] = "file",
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "skein-file-"));
  const source = { name: NAME, directory: join(folder, "settings"), isNew: false, mountPoints: [] };
  const actions: string[] = [];
  let sent: PathRecord | undefined;
  for (const [here, there] of steps) {
    writeFileSync(source.directory, here);
    const archive = pack();
    archive.entry({ name: `./${SINGLE_FILE}`, mtime: new Date(1000) }, there);
    archive.finalize();
    await using daemon = await new RecordedDaemon({
      [`POST /skein/volumes/${NAME}/export`]: {
        text: await text(archive as AsyncIterable<Buffer>),
      },
    }).listen();
    const cli = inProcessCli({});
    const path = daemon.host.slice("unix://".length);
    const client = new EngineClient({ kind: "unix", path, text: daemon.host }, cli.interrupt);
    const state = await compareVolume({ ...cli, client, program: "skein" }, { ...source, sent });
    client.close();
    const mount = { kind, hasFiles: true, use: {} } as HostPath;
    const result = sendingOf(mount, { ...source, ...state, sent, isOnHome: false });
    actions.push(result.ok ? result.value.action : result.error);
    if (result.ok) sent = result.value.record;
  }
  rmSync(folder, { recursive: true });
  return actions.join();
}

test("single file: edits of a once empty file are sent, until a container writes it", async (t) => {
  const steps = [
    ["a", ""],
    ["a", "a"],
    ["b", "a"],
    ["c", "written"],
  ] as const;

  t.is(await actionsOf(steps), "update,none,update,withhold");
});

test("single file: a local copy of a container's data does not make it replaceable", async (t) => {
  t.is(
    await actionsOf([
      ["data", "data"],
      ["edit", "data"],
    ]),
    "withhold,withhold",
  );
});

test("single file: a database is never sent again", async (t) => {
  t.is(await actionsOf([["rows", ""]], "stateFile"), "none");
});
