import type { Prng } from "../../../src/base/prng.ts";
import {
  makeEnableBackupsRequest,
  makeRestoreVolumesRequest,
} from "../../../src/model/generated/types.ts";
import { STAGING_PREFIX } from "../../../src/model/task/named-volumes.ts";
import { BACKUP_RECORDS } from "../../../src/manager/volumes/backup-records.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { SimRepositories } from "../../simulator/repositories.ts";
import type { Feature } from "./feature.ts";
import type { Scene } from "./scene.ts";

const SETTINGS = {
  location: "/store",
  key: "0123456789abcdef",
  schedule: "* * * * *",
  keep: "last=99",
};

export const BACKUPS: Feature = {
  name: "backups",
  share: 0.3,
  setUp: ({ operator }) => operator.call(BackupsService.Enable, makeEnableBackupsRequest(SETTINGS)),
  commands: [
    {
      name: "backups run",
      weight: 1.5,
      keepsReplicas: true,
      run: ({ operator }, prng) =>
        operator.read(BackupsService.Run, { names: [] }, prng.pick([1500, 20_000])),
    },
    {
      // In place, it would discard writes that the checkers expect.
      name: "volume restore --as",
      weight: 1.5,
      keepsReplicas: true,
      mayFailHalfway: true,
      run({ operator }: Scene, prng: Prng): Promise<unknown> {
        const request = makeRestoreVolumesRequest({
          names: ["db"],
          newName: prng.pick(["copy1", "copy2"]),
        });
        return operator.read(BackupsService.Restore, request, prng.pick([400, 20_000]));
      },
    },
  ],
  effects: {
    saved: (change) =>
      change.kind === "resource" &&
      BACKUP_RECORDS.valuesIn([change.object]).some(
        ({ name, last, error }) => name === "db" && last !== undefined && error === "",
      ),
  },
  finalProblem({ cluster }) {
    const last = cluster.view((tx) => BACKUP_RECORDS.get(tx, "db")?.last);
    const stored = SimRepositories.on(cluster.network).byUrl.get("/store/volumes/db")?.snapshots;
    if (last && !stored?.some(({ id }) => id === last.id))
      return "the recorded backup of db is not stored";
    const host = cluster.members.find(({ engine }) =>
      engine.volumes.names.some((name) => name.startsWith(STAGING_PREFIX)),
    );
    return host && `${host.name} keeps a temporary copy`;
  },
};
