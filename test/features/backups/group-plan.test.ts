import test from "ava";
import {
  partialText,
  planOn,
  restoredVolume,
  usesToStop,
} from "../../../src/features/backups/core/group-plan.ts";
import { ok } from "../../../src/base/result.ts";
import * as model from "../../../src/model/generated/types.ts";
import type { VolumeView } from "../../../src/manager/volumes/core/volume-view.ts";
import { node } from "../../support/build.ts";

const TARGET = node("n1");
const DRAFT = { items: [model.makeRestoreItem({ name: "db" })], names: ["db"], target: TARGET };
const IN_PLACE = { lost: false, newName: "" };

/** Returns a cluster of one node, without services. */
function viewOf(
  inventory: Partial<model.VolumeInventory>,
  backups: Readonly<Record<string, Partial<model.BackupRecord>>> = {},
): VolumeView {
  const none = () => [];
  return {
    nodes: {
      get: (id) => (id === TARGET.id ? TARGET : undefined),
      all: () => [TARGET],
      byHostname: none,
    },
    services: { get: () => undefined, all: none },
    tasks: { ofService: none, onNode: none, inSlot: none },
    clusters: { all: none },
    homes: { get: () => undefined, all: none },
    inventoryOf: () => model.makeVolumeInventory(inventory),
    backupOf: (name) => backups[name] && model.makeBackupRecord(backups[name]),
  };
}

function refusal(view: VolumeView, request: typeof IN_PLACE): string {
  const uses = usesToStop(view, request, DRAFT);
  return uses.ok ? "" : uses.error;
}

test("restoredVolume: a volume from --as does not get the project's labels", (t) => {
  const labels = { project: "shop" };
  const view = viewOf({}, { db: { labels } });

  t.deepEqual(restoredVolume(view, "db", "db"), ok({ name: "db", path: "", inner: {}, labels }));
  t.deepEqual(
    restoredVolume(view, "old", "db"),
    ok({ name: "old", path: "", inner: {}, labels: {} }),
  );
});

test("restoredVolume: a directory that no project has needs --as", (t) => {
  const view = viewOf({}, { files: { path: "/srv/files" } });

  t.false(restoredVolume(view, "files", "files").ok);
  t.true(restoredVolume(view, "old", "files").ok);
});

test("planOn: --as replaces only a superseded copy, and refuses an existing volume", (t) => {
  const replaces = (view: VolumeView, request: typeof IN_PLACE) => {
    const plan = planOn(view, request, DRAFT);
    return plan.ok ? plan.value.items[0]?.replace : "refused";
  };
  const asDb = { lost: false, newName: "db" };

  t.is(replaces(viewOf({ names: ["db"] }), IN_PLACE), true);
  t.is(replaces(viewOf({}), asDb), false);
  t.is(replaces(viewOf({ supersededNames: ["db"] }), asDb), true);
  t.is(replaces(viewOf({ names: ["db"] }), asDb), "refused");
});

test("usesToStop: refuses to write over a volume that the user did not mean", (t) => {
  const view = viewOf({ names: ["db"] });

  t.is(refusal(view, IN_PLACE), "");
  t.regex(refusal(view, { lost: false, newName: "db" }), /^--as: volume db exists/);
  t.regex(refusal(view, { lost: true, newName: "" }), /^volume db is back/);
  t.regex(refusal(viewOf({ otherNames: ["db"] }), IN_PLACE), /with a driver or options/);
});

test("partialText: names only the volumes that were saved at the same instant", (t) => {
  const at = (timeMs: number) => ({ last: model.makeBackupSnapshot({ timeMs }) });
  const view = viewOf({}, { db: at(1), wal: at(1), files: at(2) });
  const group = { names: ["db", "wal", "files", "new", "newer"], services: [] };

  t.regex(partialText(view, ["db"], group), /also uses wal, which/);
  t.is(partialText(view, ["db", "wal", "new"], group), "");
});
