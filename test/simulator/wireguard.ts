import { OperationalError } from "../../src/base/errors.ts";
import type {
  WireGuard,
  WireGuardSpec,
  WireGuardState,
} from "../../src/worker/network/kernel/kernel.ts";
import type { SimHostNetworks } from "./kernel.ts";
import type { SimProcess } from "./process.ts";

export class SimWireGuard implements WireGuard {
  readonly #host: SimHostNetworks;
  readonly #process: SimProcess;

  constructor(host: SimHostNetworks, process: SimProcess) {
    this.#host = host;
    this.#process = process;
  }

  lack(): Promise<string | undefined> {
    return this.#host.perform(this.#process, () => this.#host.wireGuardLack);
  }

  look(device: string): Promise<WireGuardState | undefined> {
    return this.#host.perform(this.#process, () => this.#host.wireGuards.get(device));
  }

  create(name: string, alias: string): Promise<void> {
    return this.#host.perform(this.#process, () => {
      this.#host.changeCount++;
      this.#host.removeLink(name);
      const link = { name, kind: "other", mtu: 1420, mac: "", up: false, alias } as const;
      this.#host.links.set(name, { ...link, addresses: [] });
      const empty = { privateKey: "(none)", port: 0, addresses: [], peers: new Map() };
      this.#host.wireGuards.set(name, empty);
    });
  }

  configure({ device, mtu, alias, ...spec }: WireGuardSpec): Promise<void> {
    return this.#host.perform(this.#process, () => {
      this.#host.changeCount++;
      const link = this.#host.links.get(device);
      if (!link) throw new OperationalError("unavailable", `no ${device}`);
      this.#host.links.set(device, { ...link, mtu, alias, up: true });
      const { privateKey, port, address, peers } = spec;
      const allowed = peers.map(({ publicKey, inside }) => [publicKey, `${inside}/128`] as const);
      const state = { privateKey, port, addresses: [address], peers: new Map(allowed) };
      this.#host.wireGuards.set(device, state);
    });
  }
}
