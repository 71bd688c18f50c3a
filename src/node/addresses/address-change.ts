import { hostOf } from "../../base/notation/host-port.ts";
import type { Context } from "../../system/context.ts";
import type { NodeState } from "../state/state-file.ts";
import { machineAddresses, type MachineAddress } from "./machine.ts";
import { formatAddress, splitOptionalPort } from "./notation.ts";
import { replacementAddress } from "./resolve.ts";

const POLL_MS = 3000;

/**
 * Returns the change that brings `state` in line with the machine's addresses, if any. The node
 * follows only the interface that had its address: another one may be on an untrusted network, and
 * the right one may not be up yet. It returns to its original address when the machine has that.
 */
export function addressChange(
  state: NodeState,
  machine: readonly MachineAddress[] = machineAddresses(),
): Partial<NodeState> | undefined {
  const host = hostOf(state.advertiseAddress);
  const last = state.advertisedInterface?.address === host ? state.advertisedInterface : undefined;
  const find = (wanted: string | undefined): MachineAddress | undefined =>
    machine.find(({ address, internal }) => !internal && address === wanted);
  const next =
    find(last?.originalAddress) ??
    find(host) ??
    find(last && replacementAddress(host, last.name, machine));
  if (!next) return undefined;
  const { interface: name, address } = next;
  if (address === host) {
    return last?.name === name ? undefined : { advertisedInterface: { ...last, name, address } };
  }
  const move = (old: string): string =>
    hostOf(old) === host ? formatAddress(address, splitOptionalPort(old).port) : old;
  return {
    advertisedInterface: { name, address, originalAddress: last?.originalAddress ?? host },
    advertiseAddress: move(state.advertiseAddress),
    listenAddress: move(state.listenAddress),
    ...(state.dataPath?.address === host && { dataPath: { ...state.dataPath, address } }),
  };
}

/** True if the machine had the advertised address once, but does not have it now. */
export function hasLostAddress({ advertiseAddress, advertisedInterface }: NodeState): boolean {
  const host = hostOf(advertiseAddress);
  return (
    advertisedInterface?.address === host &&
    !machineAddresses().some(({ address }) => address === host)
  );
}

export function hasChangedAddress({ advertisedInterface }: NodeState): boolean {
  return advertisedInterface?.originalAddress !== undefined;
}

export interface AddressWatchDeps extends Pick<Context, "clock" | "log"> {
  readonly state: () => NodeState;
  readonly save: (change: Partial<NodeState>) => Promise<void>;
  /** Must restart the member, whose sockets and tunnels use the old address. */
  readonly onAddressChange: () => void;
}

/** Records the interface of the advertised address. Returns once that address has changed. */
export async function watchAddress(deps: AddressWatchDeps, signal: AbortSignal): Promise<void> {
  const { clock, log } = deps;
  while (!signal.aborted) {
    try {
      const change = addressChange(deps.state());
      if (change?.advertiseAddress !== undefined) {
        deps.onAddressChange();
        return;
      }
      if (change) await deps.save(change);
    } catch (error) {
      log.warn("the interface of the advertised address was not recorded", { error });
    }
    await clock.sleep(POLL_MS, signal);
  }
}

/** Returns `state` with the machine's current address, and stores it if that has changed. */
export async function withCurrentAddress(
  state: NodeState,
  {
    directory,
    log,
  }: Pick<Context, "log"> & { readonly directory: { save(state: NodeState): Promise<void> } },
): Promise<NodeState> {
  const change = addressChange(state);
  if (change?.advertiseAddress === undefined) return state;
  const next = { ...state, ...change };
  await directory.save(next);
  log.warn("this node's address has changed", {
    address: next.advertiseAddress,
    previousAddress: state.advertiseAddress,
  });
  return next;
}
