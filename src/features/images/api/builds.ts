import { badRequest } from "../../../api/api-error.ts";
import { DONE } from "../../../api/description/operation.ts";
import { OK, type ApiRoute } from "../../../api/http/request.ts";
import type { NodeControl } from "../../../api/node-control.ts";

const MAX_DURATION_MS = 86_400_000;

export function buildsRoute(node: Pick<NodeControl, "recordBuild">): ApiRoute {
  return {
    method: "POST",
    path: "/skein/builds",
    // A deployer may create images, but never builds on this engine.
    access: "update node",
    summary:
      "Report a build that has just ended on this manager's engine. A full disk frees its cache.",
    query: { ms: { type: "integer", description: "Duration of the build in milliseconds." } },
    answers: DONE,
    handle: async ({ query }) => {
      const text = query.get("ms") ?? "";
      if (!/^\d+$/.test(text) || Number(text) > MAX_DURATION_MS)
        badRequest(`ms: give the build's duration as a whole number, at most ${MAX_DURATION_MS}`);
      await node.recordBuild(Number(text));
      return OK;
    },
  };
}
