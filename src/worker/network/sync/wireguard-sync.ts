import { deepEqual } from "../../../base/object/deep-equal.ts";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import type { Context } from "../../../system/context.ts";
import { isIpv6 } from "../../overlay/addresses.ts";
import {
  INSIDE_PREFIX_LENGTH,
  staleEndpoints,
  wireGuardDevice,
  wireGuardRules,
  wireGuardTable,
  type WireGuardPlan,
} from "../../overlay/wireguard-plan.ts";
import { HostTable } from "../kernel/host-table.ts";
import type { Kernel, Link, WireGuardState, WireGuardSpec } from "../kernel/kernel.ts";
import type { Repairs } from "./repairs.ts";
import { newPrivateKey, publicKeyOf } from "../kernel/wireguard-key.ts";

/** WireGuard encapsulation overhead per packet. Source: the WireGuard paper, section 5.4.6. */
const OVERHEAD_BYTES = { ipv4: 60, ipv6: 80 };
/** VXLAN encapsulation overhead per packet. Source: RFC 7348, section 4. */
export const VXLAN_BYTES = { ipv4: 50, ipv6: 70 };
/** Source: RFC 8200, section 5. */
export const MIN_IPV6_MTU = 1280;

export interface WireGuardDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly kernel: Kernel;
  readonly repairs: Repairs;
  readonly nodeId: string;
  readonly alias: string;
}

/** State of the host at the start of a pass. */
export interface Underlay {
  readonly links: readonly Link[];
  readonly underlayMtu: number;
  /** This node's own address. */
  readonly local: string | undefined;
}

/** The node's public key, or the reason why it cannot encrypt. */
export type Encryption = { readonly publicKey: string } | { readonly lack: string };

/** Has room for a network with IPv6 on any link. Other tunnels keep to `wireGuardPayload`. */
export function wireGuardMtu(underlay: Omit<Underlay, "links">): number {
  return Math.max(MIN_IPV6_MTU + VXLAN_BYTES.ipv6, wireGuardPayload(underlay));
}

export function wireGuardPayload({ underlayMtu, local }: Omit<Underlay, "links">): number {
  const ipv6 = local !== undefined && isIpv6(local);
  return underlayMtu - (ipv6 ? OVERHEAD_BYTES.ipv6 : OVERHEAD_BYTES.ipv4);
}

/**
 * Maintains the WireGuard interface for encrypted networks, its peers, and the rules that confine
 * encrypted tunnels to it. The private key exists only in this process and in the interface. A
 * restarted daemon reads it from the interface. After a reboot the node generates a new key, and
 * the managers distribute the public half.
 */
export class WireGuardSync {
  readonly #deps: WireGuardDeps;
  readonly #device: string;
  readonly #table: HostTable;
  #probe: Promise<string | undefined> | undefined;
  #key: string | undefined;
  #lastSpec: WireGuardSpec | undefined;
  #failure: string | undefined;

  constructor(deps: WireGuardDeps) {
    this.#deps = deps;
    this.#device = wireGuardDevice(deps.nodeId);
    this.#table = new HostTable(deps.kernel, wireGuardTable(deps.nodeId), () =>
      deps.repairs.add("encryption"),
    );
  }

  /** Error of the last `sync`, if it failed. */
  get failure(): string | undefined {
    return this.#failure;
  }

  async encryption(signal: AbortSignal): Promise<Encryption> {
    const reason = await this.#unsupportedReason(signal);
    if (reason !== undefined) return { lack: reason };
    return { publicKey: publicKeyOf(await this.#privateKey(signal)) };
  }

  /**
   * Applies the plan. Returns true if the interface was recreated, which deletes the tunnels bound
   * to it.
   */
  async sync(
    plan: WireGuardPlan | undefined,
    underlay: Underlay,
    signal: AbortSignal,
  ): Promise<boolean> {
    try {
      await this.#table.put(wireGuardRules(this.#table.name, plan), true, signal);
      const { failure } = this.#table;
      if (failure !== undefined) throw new OperationalError("unavailable", failure);
      const isNew = plan !== undefined && (await this.#syncDevice(plan, underlay, signal));
      this.#failure = undefined;
      return isNew;
    } catch (error) {
      signal.throwIfAborted();
      this.#lastSpec = undefined;
      this.#failure = messageOf(error);
      return false;
    }
  }

  async #syncDevice(
    plan: WireGuardPlan,
    underlay: Underlay,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { kernel, repairs, alias, clock } = this.#deps;
    const reason = await this.#unsupportedReason(signal);
    if (reason !== undefined) throw new OperationalError("unimplemented", reason);
    const { device, inside, port, peers } = plan;
    const privateKey = await this.#privateKey(signal);
    const address = `${inside}/${INSIDE_PREFIX_LENGTH}`;
    const spec = { device, privateKey, port, address, alias, peers, mtu: wireGuardMtu(underlay) };
    const wasUp = this.#lastSpec !== undefined;
    const isSameSpec = deepEqual(this.#lastSpec, spec);
    const link = underlay.links.find(({ name }) => name === device);
    const state = link && (await kernel.wireGuard.look(device, signal));
    const isNew = link === undefined || state === undefined;
    const isIntact = !isNew && link.up && link.mtu === spec.mtu && matchesSpec(spec, state);
    const stale = staleEndpoints(plan, this.#lastSpec?.peers ?? [], state?.paths, clock.wallMs());
    if (isIntact && isSameSpec && stale.length === 0) return false;
    if (isNew) await kernel.wireGuard.create(device, alias, signal);
    await kernel.wireGuard.configure({ ...spec, staleEndpoints: stale }, signal);
    this.#lastSpec = spec;
    if (wasUp && !isIntact && (isNew || isSameSpec)) repairs.add("encryption");
    return isNew;
  }

  /** Probes only once, so installing WireGuard requires a daemon restart. */
  async #unsupportedReason(signal: AbortSignal): Promise<string | undefined> {
    this.#probe ??= this.#probeSupport(signal);
    try {
      return await this.#probe;
    } catch (error) {
      this.#probe = undefined;
      throw error;
    }
  }

  async #probeSupport(signal: AbortSignal): Promise<string | undefined> {
    const reason = await this.#deps.kernel.wireGuard.lack(signal);
    if (reason !== undefined) this.#deps.log.info("this node cannot encrypt networks", { reason });
    return reason;
  }

  async #privateKey(signal: AbortSignal): Promise<string> {
    if (this.#key === undefined) {
      const existing = await this.#deps.kernel.wireGuard.look(this.#device, signal);
      const usable = existing !== undefined && existing.privateKey !== "(none)";
      this.#key ??= usable ? existing.privateKey : newPrivateKey(this.#deps.entropy);
    }
    return this.#key;
  }
}

function matchesSpec(spec: WireGuardSpec, state: WireGuardState): boolean {
  const peers = new Map(spec.peers.map(({ publicKey, inside }) => [publicKey, `${inside}/128`]));
  return (
    state.privateKey === spec.privateKey &&
    state.port === spec.port &&
    state.addresses.includes(spec.address) &&
    deepEqual([...state.peers].sort(), [...peers].sort())
  );
}
