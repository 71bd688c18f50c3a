import { assert } from "../../base/assert.ts";
import { err, ok, type Result } from "../../base/result.ts";
import type { Network } from "../../model/generated/types.ts";
import { SubnetBitmap } from "./subnet-bitmap.ts";
import { parseIpOfCidr } from "../../model/ip-address.ts";

/** At most a quarter of a subnet is reserved for nodes that are not attached yet. */
const RESERVE_DIVISOR = 4;

/** Address pool that spans all subnets of one network. */
export class NetworkPool {
  readonly name: string;
  readonly #bitmaps: readonly SubnetBitmap[];
  readonly #uncommitted = new Map<string, string>();
  /** Taken addresses by `macSuffix`. Undefined if the MAC addresses derive from IPv4 addresses. */
  readonly #byMac: Map<string, string> | undefined;

  constructor({ spec, ipam }: Network) {
    this.name = spec.annotations.name;
    this.#bitmaps = (ipam?.configs ?? []).flatMap((config) => SubnetBitmap.of(config) ?? []);
    this.#byMac = this.#bitmaps.some(({ isIpv4 }) => isIpv4) ? undefined : new Map();
  }

  /** Maps each allocated but uncommitted address to its owner. */
  get uncommitted(): ReadonlyMap<string, string> {
    return this.#uncommitted;
  }

  get freeCount(): number {
    return this.#bitmaps.reduce((sum, { freeCount }) => sum + freeCount, 0);
  }

  /** Free addresses of the IP family that runs out first. A task needs one of each. */
  get scarcestFreeCount(): number {
    const free = new Map<boolean, number>();
    for (const { isIpv4, freeCount } of this.#bitmaps) {
      free.set(isIpv4, (free.get(isIpv4) ?? 0) + freeCount);
    }
    return free.size === 0 ? 0 : Math.min(...free.values());
  }

  /**
   * Allocates one address per IP family, in CIDR notation, leaving `reserveCount` addresses free.
   * Errors are shown to users.
   */
  allocate(owner: string, reserveCount: number): Result<readonly string[], string> {
    return this.#complete(owner, [], reserveCount);
  }

  /** Adds an address of each family that `fixed` does not have. Releases all of them on failure. */
  #complete(
    owner: string,
    fixed: readonly string[],
    reserveCount: number,
  ): Result<readonly string[], string> {
    const families = [true, false]
      .filter((v4) => !fixed.some((address) => address.includes(":") !== v4))
      .map((v4) => this.#bitmaps.filter(({ isIpv4 }) => isIpv4 === v4))
      .filter((bitmaps) => bitmaps.length > 0);
    const allocated = [...fixed];
    for (const bitmaps of families) {
      const address = this.#allocateFrom(bitmaps, reserveCount);
      if (address === undefined) {
        for (const text of allocated) this.#releaseOne(text);
        return err(this.#exhaustedMessage(bitmaps));
      }
      allocated.push(address);
    }
    for (const address of allocated) {
      assert(this.isTaken(address), "an allocated address is marked as taken");
      this.#uncommitted.set(address, owner);
    }
    return ok(allocated.sort((a, b) => Number(a.includes(":")) - Number(b.includes(":"))));
  }

  /** Allocates all of the requested addresses or none, plus one of any other family. Errors are shown to users. */
  allocateExact(
    owner: string,
    requested: readonly string[],
    mayBeReserved = false,
  ): Result<readonly string[], string> {
    const allocated: string[] = [];
    for (const text of requested) {
      const bitmap = this.#bitmaps.find((each) => each.inSubnet(text) !== undefined);
      const address = bitmap?.inSubnet(text);
      const refusal =
        bitmap === undefined || address === undefined
          ? `address ${text} is in no subnet of network ${this.name}`
          : bitmap.isTaken(address) && !(mayBeReserved && bitmap.isUnusedReservation(address))
            ? `address ${text} is in use on network ${this.name}`
            : this.#macRefusal(text);
      if (refusal !== undefined || address === undefined) {
        for (const each of allocated) this.#releaseOne(each);
        return err(refusal ?? `address ${text} is not valid`);
      }
      bitmap?.takeFixed(address);
      this.#byMac?.set(macSuffix(address), address);
      allocated.push(address);
    }
    return this.#complete(owner, allocated, 0);
  }

  /** Marks the addresses as committed. */
  take(addresses: readonly string[]): void {
    for (const address of addresses) {
      this.#uncommitted.delete(address);
      this.#byMac?.set(macSuffix(address), address);
      for (const bitmap of this.#bitmaps) if (bitmap.take(address)) break;
    }
  }

  release(addresses: readonly string[]): void {
    for (const address of addresses) this.#releaseOne(address);
  }

  /** Returns the address in CIDR notation, or undefined if it is in no subnet. */
  inSubnet(address: string): string | undefined {
    return this.#bitmaps.map((bitmap) => bitmap.inSubnet(address)).find(Boolean);
  }

  isTaken(address: string): boolean {
    return this.#bitmaps.some((bitmap) => bitmap.isTaken(address));
  }

  #releaseOne(address: string): void {
    this.#uncommitted.delete(address);
    if (this.#byMac?.get(macSuffix(address)) === address) this.#byMac.delete(macSuffix(address));
    for (const bitmap of this.#bitmaps) if (bitmap.release(address)) return;
  }

  #allocateFrom(bitmaps: readonly SubnetBitmap[], reserveCount: number): string | undefined {
    for (const bitmap of bitmaps) {
      if (bitmap.freeCount <= Math.min(reserveCount, Math.floor(bitmap.size / RESERVE_DIVISOR)))
        continue;
      const address = this.#takeNext(bitmap);
      if (address !== undefined) return address;
    }
    return undefined;
  }

  /** Skips addresses whose MAC address is in use. */
  #takeNext(bitmap: SubnetBitmap): string | undefined {
    if (!this.#byMac) return bitmap.takeNext();
    for (let left = bitmap.freeCount; left > 0; left--) {
      const address = bitmap.takeNext();
      if (address === undefined) break;
      if (!this.#byMac.has(macSuffix(address))) {
        this.#byMac.set(macSuffix(address), address);
        return address;
      }
      bitmap.release(address);
    }
    return undefined;
  }

  #macRefusal(address: string): string | undefined {
    const other = this.#byMac?.get(macSuffix(address));
    if (other === undefined) return undefined;
    return `address ${address} would have the same MAC address as ${other} on network ${this.name}: choose one that differs in the last 32 bits`;
  }

  #exhaustedMessage(bitmaps: readonly SubnetBitmap[]): string {
    const subnets = bitmaps.map(({ subnet }) => subnet).join(", ");
    return (
      `no address is free on network ${this.name} (${subnets}): ` +
      "remove tasks, or use a network with a larger subnet"
    );
  }
}

/** Returns the bytes from which `hardwareAddress` derives the MAC address. */
function macSuffix(address: string): string {
  return parseIpOfCidr(address)?.slice(-4).join() ?? address;
}
