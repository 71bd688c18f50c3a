import type { ManagerContext, ManagerOptions } from "../../src/node/manager/manager-deps.ts";
import { openManager, type Manager, type ManagerHandle } from "../../src/node/manager/manager.ts";
import type { NodeState } from "../../src/node/state/state-file.ts";
import type { RunOutcome } from "../../src/raft/driver/driver.ts";
import type { RpcListener } from "../../src/rpc/rpc-transport.ts";
import {
  adaptFiles,
  adaptStart,
  adaptTransport,
  type ReleasedDeps,
  type ReleasedStart,
} from "./released-deps.ts";

type Deps = ReleasedDeps<ManagerContext> &
  ReleasedStart &
  Pick<ManagerOptions, "dialer" | "credentials" | "managers">;

export class ManagerLife {
  readonly manager: Manager;
  readonly server: RpcListener;
  readonly #handle: ManagerHandle;

  private constructor(handle: ManagerHandle) {
    this.manager = handle.manager;
    this.server = handle.server;
    this.#handle = handle;
  }

  static async begin(
    released: Deps,
    state: NodeState,
    signal: AbortSignal,
  ): Promise<{ readonly life: ManagerLife; readonly raftId: bigint }> {
    const deps = {
      ...released,
      ...adaptStart(released),
      directory: adaptFiles(released.directory),
      transport: adaptTransport(released.carrier),
      saveFormerManagers: () => undefined,
      onInvited: () => undefined,
      memberState: { current: {}, change: () => Promise.resolve() },
      saveStateVersion: () => Promise.resolve(),
    };
    const handle = await openManager(deps, state, signal);
    return { life: new ManagerLife(handle), raftId: handle.manager.status().raftId };
  }

  run(signal: AbortSignal): Promise<RunOutcome> {
    return this.manager.run(signal).finally(() => this.#handle.close());
  }
}
