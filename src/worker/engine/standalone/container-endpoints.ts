import type { EndpointSettings } from "../../../model/labels/reservation.ts";

export interface Endpoint {
  /** The network's name, or before the first start any reference that the user gave. */
  readonly network: string;
  readonly settings: EndpointSettings;
}

export interface ContainerState {
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
  /** Includes paused containers, and those that wait for a restart by their policy. */
  readonly isRunning: boolean;
  /** True if the restart policy starts the container together with the engine. */
  readonly startsWithEngine: boolean;
  readonly autoRemove: boolean;
  /**
   * Endpoints on overlays and on networks unknown to the engine. Excludes those that a service or
   * the label `skein.network` requested.
   */
  readonly endpoints: readonly Endpoint[];
  /** Names of all networks of the container, including local ones. */
  readonly networks: readonly string[];
}

/** Seam for the engine's record of which networks a standalone container is on. */
export interface ContainerEndpoints {
  /** Returns undefined if the container does not exist. */
  inspect(reference: string, signal: AbortSignal): Promise<ContainerState | undefined>;
  connect(id: string, endpoint: Endpoint, signal: AbortSignal): Promise<void>;
  /** True if `connect` cannot choose the MAC address. */
  assignsRandomMacs(): Promise<boolean>;
  disconnect(id: string, network: string, signal: AbortSignal): Promise<void>;
  remove(id: string, signal: AbortSignal): Promise<void>;
  /** Sends the container's DNS queries to this node for as long as it is on an overlay. */
  syncResolver(id: string, signal: AbortSignal): Promise<void>;
  /** Sends the container's DNS queries to the engine again. */
  restoreResolver(id: string, signal: AbortSignal): Promise<void>;
  /** Stops maintaining the container's DNS configuration. */
  releaseResolver(id: string): void;
  /**
   * Calls `onOpen` once subscribed. Then reports each running container, and each later change, until
   * `signal` aborts or the engine disconnects. `isStart` is set only for standalone containers.
   */
  follow(
    onOpen: () => void,
    onChange: (id: string, isStart: boolean) => void,
    signal: AbortSignal,
  ): Promise<void>;
  /** Releases all resolvers. */
  close(): void;
}
