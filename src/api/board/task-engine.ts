import { checkOutputIn } from "../../model/task/check-output.ts";
import type { Clock } from "../../system/clock.ts";
import type { Channel } from "../../system/rpc.ts";
import { callEngine } from "../engine/call-engine.ts";
import { openPassage } from "../engine/remote/open-passage.ts";
import { PassageSocket } from "../engine/remote/passage-socket.ts";
import { RemoteEngine } from "../engine/remote/remote-engine.ts";

/** Connects to the engine of a task's node, for one request. */
export async function openTaskEngine(
  control: Channel,
  clock: Clock,
  target: { readonly taskId: string; readonly client: string },
  signal: AbortSignal,
): Promise<[RemoteEngine, containerId: string]> {
  const passage = await openPassage(control, clock, target, signal);
  const socket = new PassageSocket(passage, passage.giveUp).on("error", () => undefined);
  return [new RemoteEngine(socket, passage.opened.hostname, clock), passage.opened.containerId];
}

export async function readCheckOutput(
  control: Channel,
  clock: Clock,
  taskId: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const [engine, id] = await openTaskEngine(control, clock, { taskId, client: "board" }, signal);
  const response = callEngine(engine, { method: "GET", url: `/containers/${id}/json`, signal });
  return checkOutputIn((await response.finally(() => engine.close())).value);
}
