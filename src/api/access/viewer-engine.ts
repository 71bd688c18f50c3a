import type { IncomingMessage, ServerResponse } from "node:http";
import { parseJson, stringifyJson } from "../../base/json.ts";
import { redactContainer } from "../../model/access/rules/redact-container.ts";
import type { ContainerNetworkIds } from "../networks/container-network-ids.ts";

/**
 * Passes a viewer's request to this node's engine. `admit` has limited it to the containers' list,
 * settings, logs and statistics. A deployer's lookups of tags pass here too.
 */
export function passForViewer(
  containers: ContainerNetworkIds,
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const [path = "", ...search] = (request.url ?? "/").split("?");
  if (path.endsWith("/logs")) {
    // The details of a line can include environment variables.
    const query = new URLSearchParams(search.join("?"));
    query.delete("details");
    request.url = `${path}?${query.toString()}`;
  }
  return containers.pass(request, response, signal, (text) =>
    stringifyJson(redactContainer(parseJson(text))),
  );
}
