import { standbyGroups } from "../../../src/features/standby/core/groups.ts";
import { STANDBYS, volumeView } from "../../../src/manager/volumes/volume-records.ts";
import type { ServiceSpec } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { isReady } from "../../../src/scheduler/filters.ts";
import { settledStateOf } from "../../../src/features/standby/core/next-step.ts";
import { dataProblem } from "../../../src/manager/volumes/core/problems.ts";
import { directoriesOf } from "../../../src/model/task/directories.ts";
import { excuse } from "./excuses.ts";
import type { Feature } from "./feature.ts";

/** Without failovers, which the row "disasters" and the profile `standby` have. */
export const STANDBY: Feature = {
  name: "standby",
  share: 0.6,
  setUp(scene, prng) {
    // A standby is refused beside a directory.
    scene.configure("db", (spec) =>
      directoriesOf(spec.task).length > 0 || prng.below(4) === 0 ? spec : turnedOn(spec),
    );
  },
  commands: [
    {
      name: "turn the standby on or off",
      weight: 0.7,
      mayFailHalfway: true,
      run: (scene) =>
        scene.update("db", (spec) =>
          LABELS.standby.isSet(spec.annotations.labels) ? turnedOff(spec) : turnedOn(spec),
        ),
    },
  ],
  effects: {
    "rounds recorded": (change) =>
      change.kind === "resource" &&
      STANDBYS.valuesIn([change.object]).some(({ snapshot }) => snapshot !== ""),
  },
  pending(tx, { run }) {
    const view = volumeView(tx);
    const isAboutToMove = standbyGroups(view).some((group) => {
      const node = tx.nodes.get(group.homeId);
      const home = view.homes.get("db");
      const isPlaced = group.strays.length === (group.mode === undefined ? group.names.length : 0);
      const isRefused = group.record?.error.includes("complete the update of db first") === true;
      return (
        !isPlaced &&
        node &&
        isReady(node) &&
        home &&
        !dataProblem(view, home) &&
        settledStateOf(group) !== undefined &&
        !excuse(run, "refusedPool", isRefused)
      );
    });
    return isAboutToMove ? "the volume is about to move into or out of its pool" : undefined;
  },
};

function turnedOn(spec: ServiceSpec): ServiceSpec {
  const { [LABELS.history.key]: _removed, ...others } = spec.annotations.labels;
  const labels = { ...others, [LABELS.standby.key]: "manual" };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

/** With its points, the volume would stay in its pool. */
function turnedOff(spec: ServiceSpec): ServiceSpec {
  const { [LABELS.standby.key]: _removed, ...others } = spec.annotations.labels;
  const labels = { ...others, [LABELS.history.key]: "off" };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}
