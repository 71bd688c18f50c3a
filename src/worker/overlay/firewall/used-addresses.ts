import { bareAddress, endpointAddresses } from "../addresses.ts";
import type { Difference, Differences } from "../overlay-tables.ts";

export interface AddressUse {
  readonly networkId: string;
  readonly address: string;
  readonly isUsed: boolean;
}

/** Addresses of the tasks and nodes on each network. Two owners may briefly share one. */
export class UsedAddresses {
  /** Number of owners, by network id and address. */
  readonly #owners = new Map<string, Map<string, number>>();
  readonly #changes = new Map<string, AddressUse>();

  apply({ peers, endpoints }: Pick<Differences, "peers" | "endpoints">): void {
    for (const each of peers) this.#replace(each, ({ gateways }) => gateways);
    for (const each of endpoints)
      this.#replace(each, (item) => endpointAddresses(item).concat(item.replicaAddress || []));
  }

  on(networkId: string): readonly string[] {
    return [...(this.#owners.get(networkId)?.keys() ?? [])];
  }

  has(networkId: string, address: string): boolean {
    return this.#owners.get(networkId)?.has(address) === true;
  }

  /** Returns the addresses that were taken or released since the previous call. */
  takeChanges(): readonly AddressUse[] {
    const changes = [...this.#changes.values()];
    this.#changes.clear();
    return changes;
  }

  #replace<T extends { readonly networkId: string }>(
    { before, after }: Difference<T>,
    addressesOf: (item: T) => readonly string[],
  ): void {
    // Add first, so that an address that stays is not reported.
    if (after) for (const each of addressesOf(after)) this.#count(after.networkId, each, 1);
    if (before) for (const each of addressesOf(before)) this.#count(before.networkId, each, -1);
  }

  #count(networkId: string, text: string, step: 1 | -1): void {
    const address = bareAddress(text);
    const owners = this.#owners.get(networkId) ?? new Map<string, number>();
    const before = owners.get(address) ?? 0;
    const isUsed = before + step > 0;
    if (isUsed) owners.set(address, before + step);
    else owners.delete(address);
    if (owners.size > 0) this.#owners.set(networkId, owners);
    else this.#owners.delete(networkId);
    if (isUsed === before > 0) return;
    const key = `${networkId} ${address}`;
    // Two changes of one address cancel each other.
    if (!this.#changes.delete(key)) this.#changes.set(key, { networkId, address, isUsed });
  }
}
