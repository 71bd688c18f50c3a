import type { ManagerMember } from "../../../manager/control-api/control-deps.ts";
import type { LeaderDeps } from "../../../manager/leader/loop-deps.ts";
import type { ReplicatedStore } from "../../../manager/replicated-store/replicated-store.ts";

export interface ChangeDeps extends LeaderDeps {
  readonly store: ReplicatedStore;
  readonly members: () => readonly ManagerMember[];
}
