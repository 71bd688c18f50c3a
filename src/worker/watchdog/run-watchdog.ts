import { pid } from "node:process";
import { realClock as clock } from "../../system/real/clock.ts";
import { DockerHttp } from "../engine/docker/docker-http.ts";
import { followEngineSocket } from "../socket/engine-socket.ts";
import { DeadlineFiles } from "./deadline-files.ts";
import { Guard } from "./guard.ts";

/** Timers do not count time in suspend, so the deadlines are polled. */
const POLL_MS = 200;

/**
 * Stops each task whose deadline has passed or whose file is gone. Returns when no task is left to
 * guard, or another watchdog has taken over. After `stop` aborts, it stops all tasks first.
 */
export async function runWatchdog(
  directory: string,
  socketPath: string,
  stop: AbortSignal,
): Promise<void> {
  const files = new DeadlineFiles(directory);
  const currentPath = followEngineSocket(socketPath);
  let engine = { socketPath, http: new DockerHttp({ socketPath, clock }) };
  const deps = {
    files,
    /** After a move of the socket, the old path leads to skeind, which may be the part that failed. */
    get http(): DockerHttp {
      const path = currentPath();
      if (path !== engine.socketPath)
        engine = { socketPath: path, http: new DockerHttp({ socketPath: path, clock }) };
      return engine.http;
    },
  };
  const guards = new Map<string, Guard>();
  /** Returns false if all guards are done. */
  const poll = (): boolean => {
    const deadlines = files.readAll();
    for (const [taskId, deadline] of deadlines) {
      if (!guards.has(taskId)) guards.set(taskId, new Guard(deps, taskId, deadline));
    }
    for (const [taskId, guard] of guards) {
      guard.poll(stop.aborted ? undefined : deadlines.get(taskId));
      if (guard.isDone && !deadlines.has(taskId)) guards.delete(taskId);
    }
    return [...guards.values()].some(({ isDone }) => !isDone);
  };
  files.writePid(pid);
  while ((files.readPid() ?? pid) === pid) {
    if (!poll()) {
      // The daemon writes a deadline and then reads the pid, so one of the two sees the other.
      files.removePid();
      if (!poll()) return;
      files.writePid(pid);
    }
    await clock.sleep(POLL_MS, new AbortController().signal);
  }
}
