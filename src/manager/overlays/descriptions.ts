import type { OverlayEndpoint, OverlayPeer, OverlayService } from "../../model/generated/types.ts";
import {
  describeEndpoint,
  describePeer,
  describeService,
} from "../assignment/describe-networks.ts";
import type { NetworkEntryKey } from "../assignment/network-usage.ts";
import type { ReadTx } from "../store/store.ts";
import { withCondition, withLastResort } from "./last-resorts.ts";

/** The entries that are the same for every node. A network's own entry has the node's addresses. */
interface SharedEntries {
  readonly peer: OverlayPeer;
  readonly endpoint: OverlayEndpoint;
  readonly service: OverlayService;
}

type SharedKind = keyof SharedEntries;

type Describe<T> = (tx: ReadTx, networkId: string, id: string) => T | undefined;

const DESCRIBE: { readonly [K in SharedKind]: Describe<SharedEntries[K]> } = {
  peer: (tx, networkId, id) => withCondition(tx, describePeer(tx, networkId, id)),
  endpoint: (tx, networkId, id) => withLastResort(tx, describeEndpoint(tx, networkId, id)),
  service: describeService,
};

/** Cache of overlay entries, so that each is described once for all nodes. */
export class Descriptions {
  /** By kind, network and id. */
  readonly #entries: { readonly [K in SharedKind]: Map<string, Map<string, SharedEntries[K]>> } = {
    peer: new Map(),
    endpoint: new Map(),
    service: new Map(),
  };

  /** Returns the same object until `forget` is called, and undefined if the entry does not exist. */
  get<K extends SharedKind>(
    tx: ReadTx,
    kind: K,
    networkId: string,
    id: string,
  ): SharedEntries[K] | undefined {
    const ofNetwork = this.#entries[kind].get(networkId);
    const cached = ofNetwork?.get(id);
    if (cached) return cached;
    const entry = DESCRIBE[kind](tx, networkId, id);
    if (!entry) return undefined;
    if (ofNetwork) ofNetwork.set(id, entry);
    else this.#entries[kind].set(networkId, new Map<string, SharedEntries[K]>([[id, entry]]));
    return entry;
  }

  /** Must be called for each entry that a commit changes. */
  forget({ kind, networkId, id }: NetworkEntryKey): void {
    if (kind === "network") return;
    const ofNetwork = this.#entries[kind].get(networkId);
    ofNetwork?.delete(id);
    if (ofNetwork?.size === 0) this.#entries[kind].delete(networkId);
  }
}
