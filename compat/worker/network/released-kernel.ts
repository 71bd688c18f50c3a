import type { Kernel } from "../../../src/worker/network/kernel/kernel.ts";

type AddedMethod =
  "unsupportedReason" | "routes" | "nameservers" | "removeAddresses" | "configureBridge";

export interface ReleasedKernel extends Omit<Kernel, AddedMethod> {
  lack(signal: AbortSignal): Promise<string | undefined>;
  tuneBridge(name: string, mac: string | undefined, signal: AbortSignal): Promise<void>;
}

export type WithReleasedKernel<Deps> = Omit<Deps, "kernel"> & {
  readonly kernel: Kernel | ReleasedKernel;
};

/** A released kernel reports no routes or nameservers, so subnet overlaps with them go undetected. */
export function adaptKernel(kernel: Kernel | ReleasedKernel): Kernel {
  if ("configureBridge" in kernel) return kernel;
  const added: Pick<Kernel, AddedMethod> = {
    unsupportedReason: (signal) => kernel.lack(signal),
    routes: () => Promise.resolve([]),
    nameservers: () => Promise.resolve([]),
    removeAddresses: () => Promise.resolve(),
    configureBridge: ({ name, mac }, signal) => kernel.tuneBridge(name, mac, signal),
  };
  // The cast is safe: the proxy forwards every other member.
  return new Proxy(added as Kernel, {
    get(target, key): unknown {
      const value: unknown = Reflect.get(key in target ? target : kernel, key);
      return typeof value === "function" ? value.bind(kernel) : value;
    },
  });
}
