import type { BackupProgress } from "../../../model/generated/types.ts";
import { errorLine, optionsOf, rethrow, started } from "../../../api/http/long-calls.ts";
import { BackupsService as Service } from "../../../wire/generated/services.ts";
import {
  OK,
  json,
  list,
  param,
  type ApiRoute,
  type ApiRequest,
  type ApiResponse,
} from "../../../api/http/request.ts";
import {
  backupOverview,
  backupProgress,
  backupSnapshot,
  enableBackups,
} from "../../../api/json/backups-json.ts";
import type { NodeControl } from "../../../api/node-control.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { returns, arrayOf, stringParameter, sends } from "../../../api/description/operation.ts";
import type { Clock } from "../../../system/clock.ts";
import { restartedAfterElections } from "./restart.ts";

type Leader = Pick<NodeControl, "control">;

const OVERVIEW = returns("The settings, and each volume's last backup.", backupOverview.schema);
const PROGRESS = {
  query: { volumes: stringParameter("Names, separated by commas. By default, all.") },
  answers: sends(
    'JSON lines of progress. A part that fails has a `Failure`. The last line has the `Step` "done", or an `Error`.',
  ),
};

/** Routes of `skein backup`. Those that wait for the storage have no deadline. */
export function scheduledBackupRoutes(node: Leader, clock: Clock): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/backups",
      access: "read volume",
      summary: "List the backups.",
      answers: OVERVIEW,
      handle: async ({ control, signal }) =>
        json(
          backupOverview.write(
            await control(Service.List, { names: [] }, signal).catch(adviseUpgrade("list backups")),
          ),
        ),
    },
    {
      method: "POST",
      path: "/skein/backups",
      access: "update backup",
      summary: "Enable backups, or change the given settings.",
      accepts: enableBackups.schema,
      answers: OVERVIEW,
      handle: async (request) => {
        const settings = enableBackups.read(await request.json(), "");
        const call = node.control().unary(Service.Enable, settings, optionsOf(request));
        return json(backupOverview.write(await call.catch(rethrow)));
      },
    },
    {
      method: "DELETE",
      path: "/skein/backups",
      access: "delete backup",
      summary: "Disable backups.",
      answers: { 200: { description: "Backups are off." } },
      handle: async ({ control, signal }) => {
        await control(Service.Disable, { names: [] }, signal).catch(
          adviseUpgrade("disable backups"),
        );
        return OK;
      },
    },
    ...repositoryRoutes(node, clock),
  ];
}

function repositoryRoutes(node: Leader, clock: Clock): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/backups/{name}/snapshots",
      access: "read backup",
      summary: "List the stored backups of a volume.",
      answers: returns("Oldest first.", arrayOf(backupSnapshot.schema)),
      handle: async (request) => {
        const call = node
          .control()
          .unary(Service.Snapshots, { names: [param(request, "name")] }, optionsOf(request));
        return list(backupSnapshot, (await call.catch(rethrow)).snapshots);
      },
    },
    {
      method: "POST",
      path: "/skein/backups/run",
      access: "create backup",
      summary: "Back up now. Disconnecting cancels the rest.",
      ...PROGRESS,
      handle: (request) => follow(node, clock, Service.Run, request),
    },
    {
      method: "POST",
      path: "/skein/backups/verify",
      access: "create backup",
      summary: "Read and check the stored backups.",
      ...PROGRESS,
      handle: (request) => follow(node, clock, Service.Verify, request),
    },
  ];
}

async function follow(
  node: Leader,
  clock: Clock,
  method: typeof Service.Run,
  request: ApiRequest,
): Promise<ApiResponse> {
  const names = request.query.get("volumes")?.split(",") ?? [];
  const call = restartedAfterElections(
    () => node.control().serverStream(method, { names }, optionsOf(request)),
    clock,
    request.signal,
  );
  return { kind: "lines", objects: backupLines(await started(call)) };
}

async function* backupLines(steps: AsyncIterable<BackupProgress>): AsyncGenerator {
  try {
    for await (const step of steps) yield backupProgress.write(step);
    yield { Name: "", Step: "done" };
  } catch (error) {
    yield errorLine(error, '"skein backup ls" shows what is saved');
  }
}
