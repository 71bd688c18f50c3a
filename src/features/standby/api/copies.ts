import { ApiError } from "../../../api/api-error.ts";
import { DONE, arrayOf, returns, sends } from "../../../api/description/operation.ts";
import { started } from "../../../api/http/long-calls.ts";
import { OK, json, list, param, type ApiRoute } from "../../../api/http/request.ts";
import type { LocalCopy, Release } from "../../../model/task/local-copy.ts";
import { localCopy, release } from "../json/local-copy-json.ts";

/** The pools on the daemon's own host. */
export interface HostCopies {
  readonly latestRelease: Release;
  list(signal: AbortSignal): Promise<readonly LocalCopy[]>;
  export(poolId: string, name: string, signal: AbortSignal): AsyncIterable<Uint8Array>;
  remove(poolId: string, signal: AbortSignal): Promise<void>;
  release(signal: AbortSignal): Promise<void>;
}

/** These routes need no cluster. */
export function copyRoutes(copies: HostCopies | undefined): readonly ApiRoute[] {
  const host = (): HostCopies => {
    if (copies) return copies;
    throw new ApiError(404, "this daemon keeps no copies");
  };
  return [
    {
      method: "GET",
      path: "/skein/copies",
      access: "read diagnostics",
      summary: "List the pools of volumes on this host's disk.",
      answers: returns("The copies.", arrayOf(localCopy.schema)),
      handle: async ({ signal }) => list(localCopy, await host().list(signal)),
    },
    {
      method: "POST",
      path: "/skein/copies/{id}/volumes/{name}/export",
      access: "exec volume",
      summary: "Stream a volume of a copy on this host as a tar archive.",
      answers: sends("The archive. A failure resets the connection.", "application/x-tar"),
      handle: async (request) => {
        const chunks = host().export(param(request, "id"), param(request, "name"), request.signal);
        return { kind: "bytes", contentType: "application/x-tar", chunks: await started(chunks) };
      },
    },
    {
      method: "DELETE",
      path: "/skein/copies/{id}",
      access: "delete volume",
      summary: "Delete a copy that no volume of this host's engine uses.",
      answers: DONE,
      handle: (request) =>
        host()
          .remove(param(request, "id"), request.signal)
          .then(() => OK),
    },
    {
      method: "POST",
      path: "/skein/copies/release",
      access: "update volume",
      summary: "Outside a swarm, turn the volumes in this host's pools into plain ones.",
      answers: returns("The outcome.", release.schema),
      handle: async ({ signal }) => {
        await host().release(signal);
        return json(release.write(host().latestRelease));
      },
    },
    {
      method: "GET",
      path: "/skein/copies/release",
      access: "read diagnostics",
      summary: "Show the progress or outcome of the latest release, which a leave includes.",
      answers: returns("Its state.", release.schema),
      handle: async () => json(release.write(host().latestRelease)),
    },
  ];
}
