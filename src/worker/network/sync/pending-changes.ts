import type { PlanChange } from "../../overlay/overlay-plan.ts";
import { mergeDifference } from "../../overlay/overlay-tables.ts";
import { entryKey, type EntryChange, type TunnelEntry } from "../../overlay/tunnel-entries.ts";

/** Merges plan changes, so that intermediate states are never applied. */
export class PendingChanges {
  readonly #balancers = new Map<string, PlanChange["balancers"][number]>();
  readonly #mesh = new Map<string, PlanChange["mesh"][number]>();
  readonly #entries = new Map<string, { readonly entry: TunnelEntry; readonly wanted: boolean }>();
  readonly networks = new Set<string>();
  #wireGuard = false;
  #meshPeers = false;

  add({ networks, entries, balancers, mesh, wireGuard, meshPeers }: PlanChange): void {
    this.#meshPeers ||= meshPeers === true;
    this.#wireGuard ||= wireGuard;
    for (const { key } of networks) this.networks.add(key);
    for (const each of balancers) mergeDifference(this.#balancers, each);
    for (const each of mesh) mergeDifference(this.#mesh, each);
    for (const entry of entries.removed)
      this.#entries.set(entryKey(entry), { entry, wanted: false });
    for (const entry of entries.put) this.#entries.set(entryKey(entry), { entry, wanted: true });
  }

  get balancers(): PlanChange["balancers"] {
    return [...this.#balancers.values()];
  }

  get mesh(): PlanChange["mesh"] {
    return [...this.#mesh.values()];
  }

  /** True if the WireGuard plan has changed. */
  get wireGuard(): boolean {
    return this.#wireGuard;
  }

  /** True if the nodes on `ingress` have changed. */
  get meshPeers(): boolean {
    return this.#meshPeers;
  }

  /** Returns the entry changes for these tunnels only. */
  entries(devices: ReadonlySet<string>): EntryChange {
    const all = [...this.#entries.values()].filter(({ entry }) => devices.has(entry.device));
    return {
      put: all.filter(({ wanted }) => wanted).map(({ entry }) => entry),
      removed: all.filter(({ wanted }) => !wanted).map(({ entry }) => entry),
    };
  }
}
