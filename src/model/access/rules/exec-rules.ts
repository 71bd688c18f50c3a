import { isRecord } from "../../../base/object/is-record.ts";
import { makeNetworkAttachmentConfig, makeServiceSpec, type Task } from "../../generated/types.ts";
import { namedVolumesOf } from "../../task/named-volumes.ts";
import { checkUnprivileged } from "./object-rules.ts";
import { deny, requireShare, type StackScope } from "./scope.ts";

const FIELDS = [
  ...["Cmd", "Env", "User", "WorkingDir", "Tty", "ConsoleSize", "Detach", "DetachKeys"],
  ...["AttachStdin", "AttachStdout", "AttachStderr"],
];

/**
 * Returns the settings to send to the engine in place of the client's bytes. An engine ignores the
 * case of keys, and could read a repeated key differently.
 */
export function confinedExec(settings: unknown): object {
  const entries = Object.entries(isRecord(settings) ? settings : {});
  for (const [key, value] of entries) {
    // docker-py repeats the container of the path.
    if (FIELDS.includes(key) || key === "Container" || value === false || value === null) continue;
    deny(key, "a deployer cannot set this field of an exec");
  }
  return Object.fromEntries(entries.filter(([key]) => FIELDS.includes(key)));
}

/**
 * Checks the task's own spec, which may have rights that its service has lost since.
 * `specialVolumes` are those of its node that have a driver or options.
 */
export function checkExecTarget(
  scope: StackScope,
  task: Task,
  specialVolumes: readonly string[],
): void {
  const { serviceAnnotations: annotations, spec, endpoint } = task;
  // Includes the networks that an old client has set on the service instead of its task template.
  const networks = task.networks
    .filter(({ network }) => !network.spec.ingress)
    .map(({ network }) => makeNetworkAttachmentConfig({ target: network.id }));
  checkUnprivileged(
    scope,
    makeServiceSpec({ annotations, task: spec, endpoint: endpoint?.spec, networks }),
  );
  // The node has not checked the volumes of a task that an admin deployed.
  for (const { name, mount } of namedVolumesOf(task)) {
    if (specialVolumes.includes(name))
      requireShare(scope, ["volume", mount.source], "Mounts", `${name} has a driver or options`);
  }
}
