import test from "ava";
import { makeDriver, type Driver } from "../../../../src/model/generated/types.ts";
import { differingSettings } from "../../../../src/worker/engine/volumes/volume-warnings.ts";
import { JsonView } from "../../../../src/worker/engine/json-view.ts";

const NFS = { Driver: "local", Options: { type: "nfs", o: "ro" } };
const CASES: readonly [
  title: string,
  mount: Partial<Driver>,
  volume: object,
  expected: string[],
][] = [
  ["equal options match", { options: NFS.Options }, NFS, []],
  ["a mount without options matches", { name: "local" }, NFS, []],
  ["names a changed option", { options: { type: "nfs", o: "rw" } }, NFS, ["option o"]],
  ["names a removed option", { options: { type: "nfs" } }, NFS, ["option o"]],
  ["names an added option", { options: { o: "ro" } }, { Driver: "local" }, ["option o"]],
  ["names a changed driver", { name: "san" }, NFS, ["driver"]],
  [
    "a plugin's unknown options match",
    { name: "san", options: { size: "1" } },
    { Driver: "san:latest" },
    [],
  ],
];

for (const [title, mount, volume, expected] of CASES) {
  test(`differingSettings: ${title}`, (t) => {
    t.deepEqual(differingSettings(makeDriver(mount), new JsonView(volume)), expected);
  });
}
