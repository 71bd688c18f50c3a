import type { Server } from "node:http";
import type { NodeMonitor, ReadinessCheck } from "../../api/swarm/monitoring.ts";
import type { PrometheusMetrics } from "../../system/real/metrics.ts";
import { serveMetrics } from "./metrics-server.ts";
import { nodeMetrics } from "./node-metrics.ts";
import { checkReadiness } from "./readiness.ts";
import type { DumpDeps } from "./support-dump.ts";
import { diskMetrics } from "../disks/node-disks.ts";
import type { MembersJson } from "../../api/json/members-json.ts";
import { lastKnownMembers } from "./members.ts";

interface MonitorDeps extends DumpDeps {
  readonly metrics: PrometheusMetrics;
}

/** Reports the daemon's state to the API and on the metrics port. */
export class Monitor implements NodeMonitor {
  readonly #deps: MonitorDeps;
  #address: string | undefined;
  #server: Server | undefined;

  constructor(deps: MonitorDeps) {
    this.#deps = deps;
  }

  async metrics(): Promise<string> {
    const { metrics, daemon, clock } = this.#deps;
    const disks = (await daemon.member?.disks()) ?? [];
    return metrics.render([...nodeMetrics(daemon, clock.wallMs()), ...diskMetrics(disks)]);
  }

  readiness(signal: AbortSignal): Promise<readonly ReadinessCheck[]> {
    return checkReadiness(this.#deps.daemon, this.#deps.clock, signal);
  }

  members(): MembersJson {
    return lastKnownMembers(this.#deps.daemon.member?.manager, this.#deps.clock.monotonicMs());
  }

  async supportDump(signal: AbortSignal): Promise<Uint8Array> {
    const { supportDump } = await import("./support-dump.ts");
    return supportDump(this.#deps, this, signal);
  }

  /** Opens, moves or closes the metrics port. Returns to the previous address after a failure. */
  async listen(address: string | undefined): Promise<void> {
    const previous = this.#address;
    if (address === previous) return;
    this.close(); // The addresses may overlap, like 127.0.0.1:9324 and :9324.
    if (address === undefined) return;
    try {
      this.#server = await serveMetrics(address, this, this.#deps.log);
      this.#address = address;
    } catch (error) {
      await this.listen(previous);
      throw error;
    }
  }

  close(): void {
    this.#server?.close().closeAllConnections();
    this.#server = undefined;
    this.#address = undefined;
  }
}
