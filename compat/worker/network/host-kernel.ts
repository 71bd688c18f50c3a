import { OperationalError } from "../../../src/base/errors.ts";
import { HostKernel as Current } from "../../../src/worker/network/kernel/host-kernel.ts";

export class HostKernel extends Current {
  /** Keeps the bridge's MTU and addresses. */
  async tuneBridge(name: string, mac: string | undefined, signal: AbortSignal): Promise<void> {
    const bridge = (await this.links(signal)).find((link) => link.name === name);
    if (!bridge) throw new OperationalError("unavailable", `Bridge ${name} does not exist`);
    await this.configureBridge({ name, mac, mtu: bridge.mtu, addresses: [] }, signal);
  }
}
