import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { makeJoinRequest, type RaftAddresses } from "../../model/generated/types.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import { serve, type Channel, type Route } from "../../system/rpc.ts";
import { RaftMembershipService, RaftTransportService } from "../../wire/generated/services.ts";
import type { RaftId } from "../core/messages.ts";
import type { RaftNodeOptions } from "../options.ts";
import type { Member } from "../state-machine.ts";
import { isReplicating, type RaftStatus } from "../status.ts";
import type { Peers } from "./peers.ts";

export interface AddressExchangeDeps extends Pick<
  RaftNodeOptions,
  "address" | "managers" | "clock" | "dialer" | "log"
> {
  readonly node: {
    readonly raftId: RaftId;
    status(): RaftStatus;
    /** Returns the member with its committed address. */
    memberOf(raftId: RaftId): Member | undefined;
    updateMember(member: Member, signal: AbortSignal): Promise<void>;
  };
  readonly peers: Peers;
  readonly hasLeaderContact: (withinMs: number) => boolean;
}

const POLL_MS = 1000;
const CALL_TIMEOUT_MS = 3000;

/**
 * Keeps the members' addresses up to date. A commit may need the member that moved, so peers switch
 * to its new address first, and the leader commits the address once the member replicates there.
 * An address is used only after the member itself has answered at it, and no longer at its old one.
 */
export class AddressExchange {
  readonly #deps: AddressExchangeDeps;
  readonly #calls = new WaitGroup();
  readonly #calling = new Set<string>();
  /** Reported addresses, to be verified in the next round. */
  readonly #unverified = new Set<string>();

  constructor(deps: AddressExchangeDeps) {
    this.#deps = deps;
  }

  route(): Route {
    return serve(RaftTransportService.ExchangeAddresses, async ({ sender }) => {
      if (!sender) throw new OperationalError("invalidArgument", "sender: it must be provided");
      this.#noteReport(sender.raftId, sender.address);
      return this.#ownAddresses();
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const { address: ownAddress, clock } = this.#deps;
    if (ownAddress === undefined) return;
    while (!signal.aborted) {
      for (const address of new Set([...this.#addressesInDoubt(), ...this.#unverified])) {
        if (address !== ownAddress && !this.#calling.has(address))
          this.#calls.start(this.#call(address));
      }
      this.#unverified.clear();
      await this.#commitChanges(signal);
      await clock.sleep(POLL_MS, signal);
    }
    this.#calls.abort();
    await this.#calls.settled();
  }

  /** Returns no address while the group is healthy. */
  #addressesInDoubt(): readonly string[] {
    const { node, peers, managers, hasLeaderContact } = this.#deps;
    const { role, members } = node.status();
    if (role === "leader") {
      // A member that missed this leader's move sends its responses to the old address.
      return members
        .filter((member) => !isReplicating(member))
        .flatMap(({ raftId, address }) => [address, node.memberOf(raftId)?.address ?? address]);
    }
    if (hasLeaderContact(POLL_MS) && !this.#hasMoved()) return [];
    return [...peers.addresses.values(), ...(managers?.() ?? [])];
  }

  #hasMoved(): boolean {
    const { node, address } = this.#deps;
    return (node.memberOf(node.raftId)?.address ?? address) !== address;
  }

  async #call(address: string): Promise<void> {
    const { clock, dialer, log } = this.#deps;
    this.#calling.add(address);
    const channel = dialer.certified(address);
    try {
      await this.#calls.run(clock, CALL_TIMEOUT_MS, (signal) =>
        this.#exchange(channel, address, signal),
      );
    } catch (error) {
      if (!this.#calls.aborted) log.debug("address exchange failed", { address, error });
    } finally {
      channel.close();
      this.#calling.delete(address);
    }
  }

  async #exchange(channel: Channel, address: string, signal: AbortSignal): Promise<void> {
    try {
      const { sender, peers } = await channel.unary(
        RaftTransportService.ExchangeAddresses,
        this.#ownAddresses(),
        { signal },
      );
      if (sender?.address === address) await this.#follow(sender.raftId, address);
      else if (sender) this.#noteReport(sender.raftId, sender.address);
      for (const peer of peers) this.#noteReport(peer.raftId, peer.address);
    } catch (error) {
      if (errorCodeOf(error) !== "unimplemented" || !this.#hasMoved()) throw error;
      // The leader of an earlier release updates the address of a member that joins again.
      const request = makeJoinRequest({ addr: this.#deps.address ?? "" });
      await channel.unary(RaftMembershipService.Join, request, { signal });
    }
  }

  /** A member that still answers at its known address has not moved: its disk was copied, and would vote twice. */
  async #follow(raftId: RaftId, address: string): Promise<void> {
    const { peers, log } = this.#deps;
    const known = peers.addresses.get(raftId);
    if (known !== undefined && known !== address && (await this.#answersAt(raftId, known)))
      log.warn("two machines have one member's identity", { peer: String(raftId), address });
    else peers.changeAddress(raftId, address);
  }

  async #answersAt(raftId: RaftId, address: string): Promise<boolean> {
    const channel = this.#deps.dialer.certified(address);
    try {
      const { sender } = await this.#calls.run(this.#deps.clock, CALL_TIMEOUT_MS, (signal) =>
        channel.unary(RaftTransportService.ExchangeAddresses, this.#ownAddresses(), { signal }),
      );
      return sender?.raftId === raftId && sender.address === address;
    } catch {
      return false;
    } finally {
      channel.close();
    }
  }

  #noteReport(raftId: RaftId, address: string): void {
    const known = this.#deps.peers.addresses.get(raftId);
    if (known !== undefined && known !== address && address !== "") this.#unverified.add(address);
  }

  #ownAddresses(): RaftAddresses {
    const { node, peers, address: ownAddress = "" } = this.#deps;
    return {
      sender: { raftId: node.raftId, address: ownAddress },
      peers: [...peers.addresses].map(([raftId, address]) => ({ raftId, address })),
    };
  }

  async #commitChanges(signal: AbortSignal): Promise<void> {
    const { node, log } = this.#deps;
    const { leading, members } = node.status();
    if (!leading) return;
    for (const { raftId, nodeId, address } of members.filter(isReplicating)) {
      if (node.memberOf(raftId)?.address === address) continue;
      try {
        await node.updateMember({ raftId, nodeId, address }, signal);
      } catch (error) {
        if (!signal.aborted) log.warn("new address not committed", { nodeId, address, error });
      }
    }
  }
}
