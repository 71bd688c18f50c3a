import type { AddressAllocator } from "../../../src/manager/allocator/address-allocator.ts";
import { watchAddresses } from "../../../src/manager/leader/watch-addresses.ts";
import type { Store } from "../../../src/manager/store/store.ts";

export function keepBook(store: Store): {
  readonly book: AddressAllocator;
  readonly letGo: () => void;
} {
  const { allocator, stop } = watchAddresses(store);
  return { book: allocator, letGo: stop };
}
