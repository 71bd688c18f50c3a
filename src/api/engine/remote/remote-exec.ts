import { parseJson } from "../../../base/json.ts";
import { JSON_LIMITS } from "../../http/body-limits.ts";
/** An exec in a task's container on another node. */
export interface RemoteExec {
  readonly taskId: string;
  /** Id assigned by the remote engine. */
  readonly execId: string;
}

const ID = /^([0-9a-z]{25})\.([0-9a-f]{64})$/;
const ENGINE_ID = /^[0-9a-f]{64}$/;

/**
 * Builds the exec id that clients see. It includes the task id, so any manager can route it without
 * keeping state.
 */
export function remoteExecId({ taskId, execId }: RemoteExec): string {
  return `${taskId}.${execId}`;
}

/** Returns undefined for a plain engine exec id. */
export function parseRemoteExecId(id: string): RemoteExec | undefined {
  const [, taskId, execId] = ID.exec(id) ?? [];
  return taskId === undefined || execId === undefined ? undefined : { taskId, execId };
}

export function isEngineId(id: string): boolean {
  return ENGINE_ID.test(id);
}

/** Longer commands are truncated in the audit log. */
const MAX_COMMAND_CHARS = 1000;

/** Extracts the command for the audit log. The environment is left out. */
export function execCommand(body: Buffer): string {
  try {
    const config = parseJson(body.toString("utf8"), JSON_LIMITS) as { readonly Cmd?: unknown };
    return commandText(Array.isArray(config.Cmd) ? config.Cmd : []);
  } catch {
    return ""; // The engine rejects invalid JSON.
  }
}

export function commandText(parts: readonly unknown[]): string {
  const text = JSON.stringify(parts.map(String));
  return text.length > MAX_COMMAND_CHARS ? `${text.slice(0, MAX_COMMAND_CHARS)}…` : text;
}

/** Subset of the engine's exec inspect response. */
export interface ExecJson {
  readonly ContainerID?: string;
  readonly ProcessConfig?: {
    readonly privileged?: boolean;
    readonly entrypoint?: string;
    readonly arguments?: readonly string[] | null;
  };
}
