import { progressOf } from "../../../system/async/progress.ts";
import { errorLine, optionsOf, started } from "../../../api/http/long-calls.ts";
import { BackupsService } from "../../../wire/generated/services.ts";
import type { ApiRequest, ApiResponse, ApiRoute } from "../../../api/http/request.ts";
import type { RestoreLine } from "../../../api/json/backup-json.ts";
import { restoreProgress, restoreSource, restoreVolumes } from "../../../api/json/restore-json.ts";
import type { NodeControl } from "../../../api/node-control.ts";
import { findNode } from "../../../api/objects/lookup.ts";
import { RESTORE_QUERY, restoreOptions } from "../../../api/swarm/backup.ts";
import { sends } from "../../../api/description/operation.ts";

/** Routes of `skein volume restore` and `skein restore --from`. They have no deadline. */
export function restoreRoutes(node: NodeControl): readonly ApiRoute[] {
  return [
    {
      method: "POST",
      path: "/skein/backups/restore",
      access: "update backup",
      summary: "Restore volumes, and keep the data that they replace.",
      accepts: restoreVolumes.schema,
      answers: sends(
        'JSON lines of progress. A part that fails has the `Step` "failed". The last line has "done", or an `Error`.',
      ),
      handle: (request) => volumes(node, request),
    },
    {
      method: "POST",
      path: "/swarm/restore-from",
      access: "create swarm",
      summary:
        "Create a swarm from the state and the images at a backup location. Its volumes are then lost ones.",
      query: RESTORE_QUERY,
      accepts: restoreSource.schema,
      answers: sends("JSON lines of progress. The last has a `Report` or an `Error`."),
      handle: (request) => cluster(node, request),
    },
  ];
}

async function volumes(node: NodeControl, request: ApiRequest): Promise<ApiResponse> {
  const body = restoreVolumes.read(await request.json(), "");
  const nodeId = body.nodeId && (await findNode(request.control, body.nodeId, request.signal)).id;
  const call = node
    .control()
    .serverStream(BackupsService.Restore, { ...body, nodeId }, optionsOf(request));
  return {
    kind: "lines",
    objects: linesOf(await started(call), (step) => restoreProgress.write(step)),
  };
}

async function cluster(node: NodeControl, request: ApiRequest): Promise<ApiResponse> {
  const { atMs, snapshotId, ...destination } = restoreSource.read(await request.json(), "");
  const options = { ...restoreOptions(request), atMs, snapshotId, destination };
  const steps = progressOf<{ readonly step: string; readonly line: RestoreLine }>(
    async (report) => {
      const onProgress = (done: number, total: number): void =>
        report({ step: "copying", line: { Done: done, Total: total } });
      report({
        step: "done",
        line: { Report: await node.restore({ ...options, onProgress }, request.signal) },
      });
    },
    request.signal,
  );
  return { kind: "lines", objects: linesOf(await started(steps), ({ line }) => line) };
}

async function* linesOf<T>(steps: AsyncIterable<T>, write: (step: T) => unknown): AsyncGenerator {
  try {
    for await (const step of steps) yield write(step);
  } catch (error) {
    yield errorLine(error, "No data was deleted, and the command can be repeated");
  }
}
