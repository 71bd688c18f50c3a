import type { ExecutionContext } from "ava";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DockerEngine } from "../../../../src/worker/engine/docker/docker.ts";
import type { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import { SILENT_LOG } from "../../../manager/support/test-store.ts";

/** Connects a `DockerEngine` to the fake engine. Both are closed when the test ends. */
export function connectedEngine(
  t: ExecutionContext,
  server: StandInEngine,
  owner = "owner",
): DockerEngine {
  const engine = new DockerEngine({
    socketPath: server.socket,
    owner,
    memoryDirectory: "/memory",
    clock: realClock,
    log: SILENT_LOG,
  });
  t.teardown(() => server[Symbol.asyncDispose]());
  t.teardown(() => engine.close());
  return engine;
}
