import { backoffMs } from "../../base/backoff.ts";
import { errorCodeOf } from "../../base/errors.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import { HealthService } from "../../wire/generated/services.ts";
import type { RaftId } from "../core/messages.ts";
import type { MemberRegistry } from "../driver/member-registry.ts";
import type { RaftNodeOptions } from "../options.ts";
import type { Member } from "../state-machine.ts";
import type { Peers } from "./peers.ts";

/** Health service name that every release of Skein serves, and Docker's managers do not. */
export const LEARNER_HEALTH = "Raft.Learner";

const CALL_TIMEOUT_MS = 2000;
const RETRY = { firstMs: 1000, maxMs: 60_000 };

export interface DockerMembersDeps extends Pick<
  RaftNodeOptions,
  "clock" | "dialer" | "isDockerNode"
> {
  readonly raftId: RaftId;
  readonly registry: MemberRegistry;
  readonly peers: Peers;
  /** Called when a member has answered. */
  readonly onAnswer: () => void;
}

/**
 * Finds out which members are Docker's managers. Each member is asked once: a node that changes its
 * program joins under a new raft id.
 */
export class DockerMembers {
  readonly #deps: DockerMembersDeps;
  readonly #answers = new Map<RaftId, boolean>();
  readonly #wake = new Wake();
  #registryVersion = -1;

  constructor(deps: DockerMembersDeps) {
    this.#deps = deps;
    this.#answers.set(deps.raftId, false);
  }

  /** True if any member is Docker's. */
  get isPresent(): boolean {
    for (const member of this.#deps.registry.members.values()) if (this.has(member)) return true;
    return false;
  }

  /** True if the member is Docker's. Until it has answered, the record of its node decides. */
  has({ raftId, nodeId }: Member): boolean {
    return this.#answers.get(raftId) ?? this.#deps.isDockerNode?.(nodeId) ?? false;
  }

  /** Like `has`, but undefined until the member has answered. It is then asked again at once. */
  confirm(raftId: RaftId): boolean | undefined {
    if (!this.#answers.has(raftId)) this.#wake.set();
    return this.#answers.get(raftId);
  }

  /** Must be called after entries were applied, so that new members are asked. */
  onApplied(): void {
    const { version } = this.#deps.registry;
    if (version !== this.#registryVersion) this.#wake.set();
    this.#registryVersion = version;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    let failures = 0;
    while (!signal.aborted) {
      const timeout = failures > 0 ? { clock, ms: backoffMs(RETRY, failures) } : undefined;
      await this.#wake.wait(signal, timeout);
      failures = (await this.askAll(signal)) ? 0 : failures + 1;
    }
  }

  /** Returns true if every member has answered. */
  async askAll(signal: AbortSignal): Promise<boolean> {
    const members = [...this.#deps.registry.members.values()];
    const answers = await Promise.all(members.map((member) => this.ask(member, signal)));
    return !answers.includes(undefined);
  }

  /** Returns true for Docker's manager, and undefined if there is no answer. */
  async ask({ raftId, address }: Member, signal: AbortSignal): Promise<boolean | undefined> {
    const { peers, onAnswer } = this.#deps;
    if (this.#answers.has(raftId) || signal.aborted) return this.#answers.get(raftId);
    const isDocker = await this.#call(peers.changedAddressOf(raftId) ?? address, signal);
    if (isDocker === undefined) return undefined;
    this.#answers.set(raftId, isDocker);
    onAnswer();
    return isDocker;
  }

  async #call(address: string, signal: AbortSignal): Promise<boolean | undefined> {
    const { clock, dialer } = this.#deps;
    const channel = dialer.certified(address);
    try {
      await withDeadline(clock, CALL_TIMEOUT_MS, signal, (deadline) =>
        channel.unary(HealthService.Check, { service: LEARNER_HEALTH }, { signal: deadline }),
      );
      return false;
    } catch (error) {
      // Docker's managers serve health checks, and return `notFound` for a name they do not know.
      const code = errorCodeOf(error);
      return code === "notFound" || code === "unimplemented" ? code === "notFound" : undefined;
    } finally {
      channel.close();
    }
  }
}
