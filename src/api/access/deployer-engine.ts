import type { IncomingMessage } from "node:http";
import { must } from "../../base/assert.ts";
import { stringifyJson } from "../../base/json.ts";
import type { FindOwnTaskRequest } from "../../model/generated/types.ts";
import { confinedExec } from "../../model/access/rules/exec-rules.ts";
import { deny } from "../../model/access/rules/scope.ts";
import { DeployersService } from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { parseContainerRoute, urlFor, type ContainerRoute } from "../engine/remote/endpoints.ts";
import type { RemoteContainers } from "../engine/remote/remote-containers.ts";
import { parseRemoteExecId } from "../engine/remote/remote-exec.ts";
import { SETTINGS } from "../http/body-limits.ts";
import { readJson } from "../http/request-body.ts";
import { asDeployerError } from "./deployer-control.ts";

export interface ConfinedRequest {
  readonly route: ContainerRoute;
  /** Replaces the client's body. */
  readonly body?: Buffer;
}

/**
 * Checks that a deployer's request is for one of its tasks. It rewrites the URL to the container's
 * full id, so that no engine can resolve a name or prefix to another container.
 */
export async function confineToOwnTask(
  containers: RemoteContainers,
  control: ControlCall,
  request: IncomingMessage,
  signal: AbortSignal,
): Promise<ConfinedRequest> {
  const { method = "", url = "/" } = request;
  const route = must(parseContainerRoute(method, url), "admit allows only container routes");
  const find = async (target: Partial<FindOwnTaskRequest>): Promise<string> => {
    const query = { container: "", taskId: "", forExec: true, forAttach: false, ...target };
    const call = control(DeployersService.FindOwnTask, query, signal);
    return (await call.catch(asDeployerError)).containerId;
  };
  if (route.kind === "exec") {
    const remote = parseRemoteExecId(route.reference);
    if (remote) await find({ taskId: remote.taskId });
    const exec = await containers.inspectExec(route, request, signal);
    if (!remote) await find({ container: exec.ContainerID ?? "" });
    // An admin may have created it, and events show its id.
    if (exec.ProcessConfig?.privileged === true)
      deny("Privileged", "a deployer cannot use a privileged exec");
    return { route };
  }
  const forAttach = route.action === "attach" || route.action === "resize";
  const forExec = forAttach || route.action === "exec" || route.action === "port";
  const settings =
    route.action === "exec" ? confinedExec(await readJson(request, SETTINGS)) : undefined;
  const reference = await find({ container: route.reference, forExec, forAttach });
  request.url = urlFor(route, reference);
  return {
    route: { ...route, reference },
    ...(settings && { body: Buffer.from(stringifyJson(settings)) }),
  };
}
