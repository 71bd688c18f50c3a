import { mkdirSync, readdirSync, readFileSync, symlinkSync, utimesSync } from "node:fs";
import test from "ava";
import type { HostPath } from "../../../src/compose/core/up/host-path.ts";
import { sendingOf, type SendingInput } from "../../../src/compose/core/up/path-changes.ts";
import { pathRecord } from "../../../src/compose/core/up/path-records.ts";
import { updateFiles } from "../../../src/volumes/engine/update-files.ts";
import { PathScene } from "./path-scene.ts";

const volume = { digest: "old", time: 1, isIntact: true, isFuller: false, outdated: "index" };
const written = { ...volume, digest: "data", isIntact: false };
const CHANGED: SendingInput = {
  name: "html",
  sent: pathRecord({ digest: "old" }),
  local: { digest: "new", time: 2 },
  volume,
  isNew: false,
  isOnHome: false,
};

for (const [title, input, expected] of [
  ["an unwritten volume is updated", {}, /^update new/],
  ["an interrupted update is recorded", { volume: { ...written, digest: "new" } }, /^none new/],
  ["data is kept", { volume: written }, /^withhold old/],
  ["a volume without a record is kept", { volume: written, sent: undefined }, /^withhold/],
  [
    "a checkout that lacks most files deletes none",
    { volume: { ...volume, isFuller: true } },
    /^withhold old/,
  ],
  [
    "a change beside written files is refused",
    { volume: { ...volume, digest: "more" } },
    /has a change in index/,
  ],
  [
    "a host's hidden files are refused",
    { volume: written, sent: pathRecord({}), isOnHome: true },
    /has files on this host/,
  ],
] as const) {
  test(`sending a directory: ${title}`, (t) => {
    const result = sendingOf({ hasFiles: true, use: {} } as HostPath, { ...CHANGED, ...input });

    t.regex(
      result.ok ? `${result.value.action} ${result.value.record?.digest}` : result.error,
      expected,
    );
  });
}

test("updateFiles: replaces older files, keeps newer ones and mount points, and follows no link", async (t) => {
  const names = "from/a from/late from/link/b from/file to/a to/late to/gone/c to/file/d outside/b";
  await using scene = await PathScene.open(
    Object.fromEntries(names.split(" ").map((name) => [name, name])),
  );
  mkdirSync(scene.path("to/mount"));
  symlinkSync("../outside", scene.path("to/link"));
  const limit = new Date(Date.now() + 60_000);
  utimesSync(scene.path("to/late"), limit, limit);

  await updateFiles(
    scene.path("from"),
    scene.path("to"),
    limit.getTime() - 1000,
    new AbortController().signal,
  );

  t.deepEqual(readdirSync(scene.path("to")).sort(), ["a", "file", "late", "link", "mount"]);
  t.deepEqual(
    ["to/a", "to/file", "to/late", "to/link/b", "outside/b"].map((name) =>
      readFileSync(scene.path(name), "utf8"),
    ),
    ["from/a", "from/file", "to/late", "from/link/b", "outside/b"],
  );
});
