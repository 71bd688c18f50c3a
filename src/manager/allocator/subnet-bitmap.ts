import { must, assert } from "../../base/assert.ts";
import {
  parseIpOfCidr,
  baseOf,
  containsIp,
  distanceIp,
  formatIp,
  isIpv4,
  parseIpSubnet,
  plusIp,
  type IpAddress,
  type IpSubnet,
} from "../../model/ip-address.ts";
import type { IPAMConfig } from "../../model/generated/types.ts";

/** Limits the bitmap size. Automatic allocation uses only the first million addresses of its range. */
const MAX_ADDRESSES = 2 ** 20;

/**
 * Tracks the addresses of one subnet, one bit each. Allocation is round-robin, so that a released
 * address is reused as late as possible.
 */
export class SubnetBitmap {
  /** CIDR notation, e.g. `10.0.1.0/24`. */
  readonly subnet: string;
  readonly isIpv4: boolean;
  readonly #base: IpAddress;
  readonly #prefixText: string;
  readonly #bits: Uint32Array;
  readonly #length: number;
  readonly #parsed: IpSubnet;
  /** Taken addresses outside the bitmap, which users have chosen. */
  readonly #sparse = new Set<string>();
  /** Reserved addresses, and whether each is in use. They stay marked, so that none is allocated automatically. */
  readonly #reserved = new Map<string | undefined, boolean>();
  /** Offsets available for automatic allocation: `[from, to)`. */
  readonly #from: number;
  readonly #to: number;
  #cursor: number;
  #freeCount: number;

  /** Returns undefined if the config has no valid subnet. */
  static of(config: IPAMConfig): SubnetBitmap | undefined {
    const subnet = parseIpSubnet(config.subnet);
    return subnet && new SubnetBitmap(config, subnet);
  }

  private constructor({ subnet: text, range, gateway, reserved }: IPAMConfig, subnet: IpSubnet) {
    this.subnet = text;
    this.#parsed = subnet;
    const ipRange = parseIpSubnet(range);
    const covered = coveredPart(subnet, ipRange);
    this.#base = baseOf(covered);
    this.isIpv4 = isIpv4(this.#base);
    this.#prefixText = text.slice(text.indexOf("/"));
    const size = Math.min(2 ** Math.min(31, 128 - covered.prefixBits), MAX_ADDRESSES);
    this.#length = size;
    this.#bits = new Uint32Array(Math.ceil(size / 32));
    const first = this.#isAssignable(this.#base) ? 0 : 1;
    const last = this.#isAssignable(plusIp(this.#base, size - 1)) ? size : size - 1;
    const start = ipRange && distanceIp(this.#base, baseOf(ipRange));
    this.#from = Math.max(first, start ?? 0);
    const rangeSize = ipRange ? 2 ** Math.min(31, 128 - ipRange.prefixBits) : size;
    this.#to = Math.max(this.#from, Math.min(last, (start ?? 0) + rangeSize));
    this.#cursor = this.#from;
    this.#freeCount = this.#to - this.#from;
    for (const address of [gateway, ...Object.values(reserved)]) this.take(address);
    for (const address of Object.values(reserved))
      if (this.inSubnet(address) !== this.inSubnet(gateway))
        this.#reserved.set(this.inSubnet(address), false);
  }

  get freeCount(): number {
    return this.#freeCount;
  }

  /** Number of addresses in the allocation range. */
  get size(): number {
    return this.#to - this.#from;
  }

  /** Allocates the next free address, in CIDR notation. Returns undefined if the subnet is full. */
  takeNext(): string | undefined {
    if (this.#freeCount === 0) return undefined;
    const offset = this.#findFree(this.#cursor, this.#to) ?? this.#findFree(this.#from, this.#to);
    assert(offset !== undefined, "the free count matches the bitmap");
    this.#mark(offset, true);
    this.#cursor = offset + 1;
    const address = plusIp(this.#base, offset);
    return address && `${formatIp(address)}${this.#prefixText}`;
  }

  /**
   * Marks an address as taken; the prefix length is optional. Returns false if it is outside the
   * subnet.
   */
  take(text: string): boolean {
    if (this.#markReserved(text, true)) return true;
    const offset = this.#offsetOf(text);
    if (offset === undefined) return this.#markSparse(text, true);
    if (!this.#isMarked(offset)) this.#cursor = Math.max(this.#cursor, offset + 1);
    this.#mark(offset, true);
    return true;
  }

  /** Leaves the cursor in place: users who choose an address often choose the next one too. */
  takeFixed(text: string): void {
    if (this.#markReserved(text, true)) return;
    const offset = this.#offsetOf(text);
    if (offset === undefined) this.#markSparse(text, true);
    else this.#mark(offset, true);
  }

  /** Returns false if the address is outside the subnet. */
  release(text: string): boolean {
    if (this.#markReserved(text, false)) return true;
    const offset = this.#offsetOf(text);
    if (offset === undefined) return this.#markSparse(text, false);
    this.#mark(offset, false);
    return true;
  }

  isTaken(text: string): boolean {
    const offset = this.#offsetOf(text);
    return offset === undefined
      ? this.#sparse.has(this.inSubnet(text) ?? "")
      : this.#isMarked(offset);
  }

  isUnusedReservation(text: string): boolean {
    return this.#reserved.get(this.inSubnet(text)) === false;
  }

  /** Returns the address in CIDR notation, or undefined if it is not assignable in this subnet. */
  inSubnet(text: string): string | undefined {
    const address = parseIpOfCidr(text);
    if (!address || !this.#isAssignable(address)) return undefined;
    return `${formatIp(address)}${this.#prefixText}`;
  }

  /** Excludes the network address and the IPv4 broadcast address. */
  #isAssignable(address: IpAddress | undefined): boolean {
    if (!address || !containsIp(this.#parsed, address)) return false;
    const offset = distanceIp(baseOf(this.#parsed), address);
    return offset !== 0 && !(this.isIpv4 && offset === 2 ** (128 - this.#parsed.prefixBits) - 1);
  }

  /** Returns false if the address is not reserved. */
  #markReserved(text: string, isUsed: boolean): boolean {
    const key = this.#reserved.size > 0 ? this.inSubnet(text) : undefined;
    if (key === undefined || !this.#reserved.has(key)) return false;
    this.#reserved.set(key, isUsed);
    return true;
  }

  #markSparse(text: string, taken: boolean): boolean {
    const key = this.inSubnet(text);
    if (key === undefined) return false;
    if (taken) this.#sparse.add(key);
    else this.#sparse.delete(key);
    return true;
  }

  #offsetOf(text: string): number | undefined {
    const address = parseIpOfCidr(text);
    if (!address || isIpv4(address) !== this.isIpv4) return undefined;
    const offset = distanceIp(this.#base, address);
    return offset !== undefined && offset < this.#length ? offset : undefined;
  }

  #findFree(from: number, to: number): number | undefined {
    for (let offset = from; offset < to; offset++) {
      // Skip full 32-bit words.
      if (offset % 32 === 0 && this.#bits[offset / 32] === 0xffff_ffff) offset += 31;
      else if (!this.#isMarked(offset)) return offset;
    }
    return undefined;
  }

  #isMarked(offset: number): boolean {
    return ((this.#wordOf(offset) >>> (offset & 31)) & 1) === 1;
  }

  #wordOf(offset: number): number {
    return must(this.#bits[offset >>> 5], "an offset lies inside the bitmap");
  }

  #mark(offset: number, taken: boolean): void {
    if (this.#isMarked(offset) === taken) return;
    this.#bits[offset >>> 5] = this.#wordOf(offset) ^ (1 << (offset & 31));
    if (offset >= this.#from && offset < this.#to) this.#freeCount += taken ? -1 : 1;
  }
}

/** Returns the range if it lies beyond a bitmap that starts with the subnet, else the subnet. */
function coveredPart(subnet: IpSubnet, range: IpSubnet | undefined): IpSubnet {
  if (!range || !containsIp(subnet, baseOf(range))) return subnet;
  const start = distanceIp(baseOf(subnet), baseOf(range)) ?? Infinity;
  return start < MAX_ADDRESSES ? subnet : range;
}
