import { OperationalError, errorCodeOf, messageOf } from "../../base/errors.ts";
import { NodeRole, makeLeaveRequest, makeRaftMember } from "../../model/generated/types.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { grpcDialer } from "../../rpc/dialer.ts";
import { NO_LEADER } from "../../rpc/forward.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { CertificateInfo } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import type { Channel } from "../../system/rpc.ts";
import { RaftMembershipService, TakeoverService } from "../../wire/generated/services.ts";
import { readPlan, readView, setHold } from "./control-calls.ts";
import type { ControlCall } from "./gather-facts.ts";
import type { MemberView, SwarmView } from "../../features/takeover/core/observed.ts";
import type { Plan, PlanRequest } from "../../features/takeover/core/plan.ts";

const CALL_MS = 10_000;
/** Errors of a manager that does not lead, is stopping, or is Docker's. */
const TRY_ANOTHER = ["unavailable", "deadlineExceeded", "unimplemented", "unknown", "cancelled"];
/** The texts are those of Go's gRPC server. */
const UNKNOWN_TO_DOCKER = /unknown (service|method)/;

export const MANAGER_FIRST =
  'No manager runs Skein yet. Run "skein takeover host" on a manager\'s host first';

interface LinkDeps {
  readonly clock: Clock;
  readonly credentials: NodeCredentials;
  readonly facts: CertificateInfo;
  /** In the order in which to try them. */
  readonly managers: readonly string[];
  readonly signal: AbortSignal;
}

/** Reaches the leader as this host's node, also while no program runs that node. */
export class SwarmLink {
  readonly #deps: LinkDeps;
  readonly #channels = new Map<string, Channel>();
  #managers: readonly string[];

  constructor(deps: LinkDeps) {
    this.#deps = deps;
    this.#managers = [...new Set(deps.managers)];
  }

  readonly call: ControlCall = async (method, request) => {
    const { clock, signal } = this.#deps;
    let failure: unknown;
    for (const address of this.#managers) {
      try {
        const answer = await withDeadline(clock, CALL_MS, signal, (deadline) =>
          this.#channelTo(address).unary(method, request, { signal: deadline }),
        );
        this.#managers = [...new Set([address, ...this.#managers])];
        return answer;
      } catch (error) {
        if (!TRY_ANOTHER.includes(errorCodeOf(error))) throw error;
        const isDockers = UNKNOWN_TO_DOCKER.test(messageOf(error));
        // An old engine lacks some Control calls, and a dead manager's error must not hide that.
        if (isDockers && this.#isManager) throw error;
        if (!isDockers) failure = error;
      }
    }
    if (failure === undefined) throw new OperationalError("failedPrecondition", MANAGER_FIRST);
    if (errorCodeOf(failure) !== "unimplemented") throw failure as Error;
    // Until its log is open, a Skein manager serves only health checks.
    throw new OperationalError("unavailable", NO_LEADER, { reason: "noLeader" });
  };

  async view(): Promise<SwarmView> {
    if (this.#isManager) return readView(this.call, this.#deps.facts.nodeId);
    return JSON.parse((await this.call(TakeoverService.View, {})).json) as SwarmView;
  }

  async plan(request: PlanRequest): Promise<Plan> {
    if (this.#isManager) return readPlan(this.call, request);
    const isHandback = request.direction === "handback";
    return JSON.parse((await this.call(TakeoverService.Plan, { isHandback })).json) as Plan;
  }

  async setHold(isHeld: boolean): Promise<void> {
    if (this.#isManager) await setHold(this.call, this.#deps.facts.nodeId, isHeld);
    else await this.call(TakeoverService.Hold, { isHeld });
  }

  async removeMember({ raftId, nodeId }: MemberView): Promise<void> {
    const node = makeRaftMember({ raftId: BigInt(raftId), nodeId });
    await this.call(RaftMembershipService.Leave, makeLeaveRequest({ node }));
  }

  [Symbol.dispose](): void {
    for (const channel of this.#channels.values()) channel.close();
  }

  get #isManager(): boolean {
    return this.#deps.facts.role === NodeRole.MANAGER;
  }

  #channelTo(address: string): Channel {
    const channel =
      this.#channels.get(address) ?? grpcDialer(() => this.#deps.credentials).certified(address);
    this.#channels.set(address, channel);
    return channel;
  }
}
