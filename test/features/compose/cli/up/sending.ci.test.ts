import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, utimesSync } from "node:fs";
import { open } from "node:fs/promises";
import test from "ava";
import type { HostPath } from "../../../../../src/features/compose/core/up/host-path.ts";
import {
  sendingOf,
  type SendingInput,
} from "../../../../../src/features/compose/core/up/path-changes.ts";
import { pathRecord } from "../../../../../src/features/compose/core/up/path-records.ts";
import { updateFiles } from "../../../../../src/worker/engine/volumes/update-files.ts";
import { PathScene } from "./path-scene.ts";
import { UPDATE_LIST, listedFile } from "../../../../../src/model/task/sent-files.ts";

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
  [
    "an update that the node did not finish is resumed",
    { volume: written, isUnfinished: true },
    /^update new/,
  ],
  [
    "an update that arrived unrecorded can be reverted",
    { sent: pathRecord({ digest: "new", pending: "old" }) },
    /^update new/,
  ],
  [
    "a local copy of data does not make it replaceable",
    { sent: pathRecord({}), volume: { ...written, digest: "new" } },
    /^withhold $/,
  ],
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

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** `sent` has the contents of the files that may be replaced. */
function update(scene: PathScene, sent: Readonly<Record<string, string>>): Promise<void> {
  const lines = Object.entries(sent).map(([path, text]) => sha256(listedFile(path, sha256(text))));
  scene.write(`from/${UPDATE_LIST}`, lines.join("\n"));
  return updateFiles(scene.path("from"), scene.path("to"), new AbortController().signal);
}

test("updateFiles: writes to open files survive, and stop the next update if the file was replaced", async (t) => {
  await using scene = await PathScene.open({ "from/log": "", "to/log": "", "to/gone": "" });
  await using log = await open(scene.path("to/log"), "a");
  await using gone = await open(scene.path("to/gone"), "a");

  await update(scene, { log: "", gone: "" });
  await Promise.all([log.write("line"), gone.write("row")]);

  t.is(readFileSync(scene.path("to/log"), "utf8"), "line");
  const { message } = await t.throwsAsync(update(scene, {}), { message: /a container wrote/ });
  t.is(readFileSync(message.split("delete ")[1]!, "utf8"), "row");
});

test("updateFiles: replaces listed files, keeps written ones and mount points, and follows no link", async (t) => {
  const names =
    "from/a from/late from/link/b from/file to/a to/late to/gone/c to/file/d to/upload outside/b";
  await using scene = await PathScene.open(
    Object.fromEntries(names.split(" ").map((name) => [name, name])),
  );
  mkdirSync(scene.path("to/mount"));
  symlinkSync("../outside", scene.path("to/link"));
  for (const name of ["to/late", "to/upload"]) utimesSync(scene.path(name), 1, 1);

  await update(scene, {
    a: "to/a",
    late: "as sent",
    link: "../outside",
    "gone/c": "to/gone/c",
    "file/d": "to/file/d",
  });

  t.deepEqual(readdirSync(scene.path("to")).sort(), [
    "a",
    "file",
    "late",
    "link",
    "mount",
    "upload",
  ]);
  t.deepEqual(
    ["to/a", "to/file", "to/late", "to/link/b", "outside/b"].map((name) =>
      readFileSync(scene.path(name), "utf8"),
    ),
    ["from/a", "from/file", "to/late", "from/link/b", "outside/b"],
  );
});
