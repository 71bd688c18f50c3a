import { SharingChangeCodec } from "../../../src/manager/overlays/change-codec.ts";
import type { LeadingOverlays } from "../../../src/manager/overlays/leading-overlays.ts";
import {
  makeNetworkAttachmentConfig,
  type OverlayChange,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { OverlayChangeCodec } from "../../../src/wire/generated/codecs.ts";
import { OverlayTables } from "../../../src/worker/overlay/overlay-tables.ts";
import { webService } from "../support/cluster.ts";

/** Fake agent that applies and acknowledges overlay changes. */
export class Listener {
  readonly tables = new OverlayTables();
  readonly changes: OverlayChange[] = [];
  readonly #controller = new AbortController();
  /** Set to false to withhold acknowledgements. */
  acknowledges = true;
  byteCount = 0;

  constructor(overlays: LeadingOverlays, nodeId: string) {
    void this.#listen(overlays, nodeId);
  }

  leave(): void {
    this.#controller.abort();
  }

  async #listen(overlays: LeadingOverlays, nodeId: string): Promise<void> {
    for await (const change of overlays.watch(nodeId, this.#controller.signal)) {
      this.changes.push(change);
      const bytes = SharingChangeCodec.encode(change);
      this.byteCount += bytes.length;
      this.tables.apply(OverlayChangeCodec.decode(bytes));
      if (this.acknowledges) overlays.onApplied(nodeId, change.version);
    }
  }

  /** Sorted `networkId/taskId` keys of the serving endpoints. */
  get serving(): readonly string[] {
    return [...this.tables.endpoints.values()]
      .filter(({ serving }) => serving)
      .map(({ networkId, taskId }) => `${networkId}/${taskId}`)
      .sort();
  }

  get snapshot(): unknown {
    const { networks, peers, endpoints, services } = this.tables;
    return [networks, peers, endpoints, services].map((table) =>
      [...table].sort(([left], [right]) => (left < right ? -1 : 1)),
    );
  }
}

export function onNetworks(
  networks: readonly string[],
  spec: Partial<ServiceSpec> = {},
): Partial<ServiceSpec> {
  const { task } = webService(1).spec;
  const targets = networks.map((target) =>
    makeNetworkAttachmentConfig({ target, aliases: [`at-${target}`] }),
  );
  return { task: { ...task, networks: targets }, ...spec };
}
