import test from "ava";
import { Mount_Type, makeMount } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { withCurrentPaths } from "../../../src/model/projects/restored-spec.ts";
import { replicatedSpec } from "../../simulator/operator.ts";

test("withCurrentPaths: a release follows a directory that has moved since", (t) => {
  const specAt = (path: string) =>
    replicatedSpec("db", 1, {
      labels: { [LABELS.directories.key]: JSON.stringify({ shop_data: path }) },
      mounts: [path, `${path}/wal`, "/old/database"].map((source) =>
        makeMount({ type: Mount_Type.BIND, source }),
      ),
    });

  t.deepEqual(
    withCurrentPaths(specAt("/old/data"), () => "/new/data"),
    specAt("/new/data"),
  );
});
