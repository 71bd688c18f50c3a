import type { Kernel } from "../../src/worker/network/kernel/kernel.ts";

/** The kernel operations that have no effect in the model. */
export class UnmodelledKernel {
  adoptTunnel: Kernel["adoptTunnel"] = async () => false;
  replaceMac: Kernel["replaceMac"] = async () => undefined;
  probeFrom: Kernel["probeFrom"] = async () => [];
  redirectResolver: Kernel["redirectResolver"] = async () => undefined;
  keepAdvertisedRoutes: Kernel["keepAdvertisedRoutes"] = async () => undefined;
}
