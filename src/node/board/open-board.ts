import type { ServerOptions } from "node:https";
import { memoize } from "../../base/object/memoize.ts";
import { BoardServer } from "../../api/board/board-server.ts";
import type { BoardSource } from "../../api/board/board-source.ts";
import { OperationalError } from "../../base/errors.ts";
import type { Context } from "../../system/context.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import type { Daemon } from "../daemon.ts";
import type { BoardDeps, BoardHost } from "./board-deps.ts";
import { boardSource } from "./source.ts";
import { runAlerts } from "../alerts/run-alerts.ts";

export interface OpenBoardDeps extends Context {
  readonly daemon: Daemon;
  readonly options: Pick<DaemonOptions, "boardListen" | "boardWrite" | "boardWebhook">;
  readonly tls: ServerOptions | undefined;
}

/** Connects the board to the daemon's current manager, until `signal` aborts. */
export async function openBoard(deps: OpenBoardDeps, signal: AbortSignal): Promise<BoardServer> {
  const { daemon, tls } = deps;
  const { boardListen, boardWrite: isWritable = false, boardWebhook } = deps.options;
  const log = deps.log.child("board");
  const ownSymptoms: BoardDeps["ownSymptoms"] = (nodeId) =>
    daemon.member?.state.nodeId === nodeId ? daemon.member.symptoms.current : [];
  const sourceOf = memoize((manager: BoardHost): BoardSource => {
    const isCurrent = (): boolean => daemon.member?.manager === manager && !signal.aborted;
    return boardSource({ ...deps, log, manager, isWritable, isCurrent, ownSymptoms });
  });
  const source = (): BoardSource => {
    const manager = daemon.member?.manager;
    if (!manager) {
      daemon.control(); // Throws a more specific error.
      throw new OperationalError("unavailable", "Only a manager serves the board");
    }
    return sourceOf(manager);
  };
  const server = new BoardServer({
    ...deps,
    log,
    source,
    isWritable,
    nodeAddress: () => daemon.status().nodeAddress,
  });
  if (boardListen !== undefined && tls) await server.listen(boardListen, tls, signal);
  const alerts = { manager: () => daemon.member?.manager, sourceOf, localUrl: boardWebhook };
  void runAlerts({ ...deps, ...alerts, log }, signal);
  return server;
}
