import type { BackupProgress } from "../../model/generated/types.ts";
import { errorLine, optionsOf, rethrow, started } from "../../api/http/long-calls.ts";
import { BackupsService as Service } from "../../wire/generated/services.ts";
import { OK, json, list, param, type ApiRoute } from "../../api/http/request.ts";
import {
  backupOverview,
  backupProgress,
  backupSnapshot,
  enableBackups,
} from "../../api/json/backups-json.ts";
import type { NodeControl } from "../../api/node-control.ts";
import { adviseUpgrade } from "../../api/swarm/old-leader.ts";

const PATH = "/skein/backups";

/** Routes of `skein backups`. Those that wait for the storage have no deadline. */
export function scheduledBackupRoutes(node: Pick<NodeControl, "control">): readonly ApiRoute[] {
  const following = (name: string, method: typeof Service.Run): ApiRoute => ({
    method: "POST",
    path: `${PATH}/${name}`,
    access: "create backup",
    handle: async (request) => {
      const names = request.query.get("volumes")?.split(",") ?? [];
      const call = node.control().serverStream(method, { names }, optionsOf(request));
      return { kind: "lines", objects: backupLines(await started(call)) };
    },
  });
  return [
    {
      method: "GET",
      path: PATH,
      access: "read volume",
      handle: async ({ control, signal }) =>
        json(
          backupOverview.write(
            await control(Service.List, { names: [] }, signal).catch(adviseUpgrade("list backups")),
          ),
        ),
    },
    {
      method: "POST",
      path: PATH,
      access: "update backup",
      handle: async (request) => {
        const settings = enableBackups.read(await request.json(), "");
        const call = node.control().unary(Service.Enable, settings, optionsOf(request));
        return json(backupOverview.write(await call.catch(rethrow)));
      },
    },
    {
      method: "DELETE",
      path: PATH,
      access: "delete backup",
      handle: async ({ control, signal }) => {
        await control(Service.Disable, { names: [] }, signal).catch(
          adviseUpgrade("disable backups"),
        );
        return OK;
      },
    },
    {
      method: "GET",
      path: `${PATH}/{name}/snapshots`,
      access: "read backup",
      handle: async (request) => {
        const call = node
          .control()
          .unary(Service.Snapshots, { names: [param(request, "name")] }, optionsOf(request));
        return list(backupSnapshot, (await call.catch(rethrow)).snapshots);
      },
    },
    following("run", Service.Run),
    following("verify", Service.Verify),
  ];
}

async function* backupLines(steps: AsyncIterable<BackupProgress>): AsyncGenerator {
  try {
    for await (const step of steps) yield backupProgress.write(step);
    yield { Name: "", Step: "done" };
  } catch (error) {
    yield errorLine(error, '"skein backups ls" shows what is saved');
  }
}
