import { OperationalError } from "../../src/base/errors.ts";
import { untilAborted } from "../../src/system/async/deadline.ts";
import type {
  ContainerEndpoints,
  ContainerState,
  Endpoint,
} from "../../src/worker/engine/standalone/container-endpoints.ts";

/** An engine's standalone containers. Calls take effect between two delays. */
export class SimEndpoints implements ContainerEndpoints {
  readonly assignsRandomMacs = async (): Promise<boolean> => false;
  readonly containers = new Map<string, ContainerState>();
  readonly resolvers = new Set<string>();
  readonly #delay: () => Promise<unknown>;
  #onChange: ((id: string, isStart: boolean) => void) | undefined;

  constructor(delay: () => Promise<unknown>) {
    this.#delay = delay;
  }

  create(id: string): void {
    const flags = { isRunning: false, startsWithEngine: false, autoRemove: false };
    this.containers.set(id, { id, name: id, hostname: id, endpoints: [], networks: [], ...flags });
  }

  update(id: string, change: Partial<ContainerState>): void {
    const next = { ...this.containers.get(id)!, ...change };
    this.containers.set(id, { ...next, networks: next.endpoints.map(({ network }) => network) });
    void this.#delay().then(() => this.#onChange?.(id, change.isRunning === true));
  }

  inspect(id: string): Promise<ContainerState | undefined> {
    return this.#call(() => this.containers.get(id));
  }

  connect(id: string, endpoint: Endpoint, signal: AbortSignal): Promise<void> {
    return this.#call(() => {
      signal.throwIfAborted();
      const { endpoints } = this.containers.get(id)!;
      if (endpoints.some(({ network }) => network === endpoint.network))
        throw new OperationalError("permissionDenied", "endpoint already exists");
      this.update(id, { endpoints: [...endpoints, endpoint] });
    });
  }

  disconnect(id: string, network: string): Promise<void> {
    return this.#call(() => {
      const { endpoints } = this.containers.get(id)!;
      this.update(id, { endpoints: endpoints.filter((each) => each.network !== network) });
    });
  }

  remove(id: string): Promise<void> {
    return this.#call(() => void this.containers.delete(id));
  }

  syncResolver(id: string): Promise<void> {
    return this.#call(() => void this.resolvers.add(id));
  }

  restoreResolver(id: string): Promise<void> {
    return this.#call(() => this.releaseResolver(id));
  }

  releaseResolver(id: string): void {
    this.resolvers.delete(id);
  }

  follow(
    onOpen: () => void,
    onChange: (id: string, isStart: boolean) => void,
    signal: AbortSignal,
  ): Promise<void> {
    this.#onChange = onChange;
    onOpen();
    for (const { id, isRunning } of this.containers.values()) if (isRunning) onChange(id, true);
    return untilAborted(signal);
  }

  close(): void {
    this.resolvers.clear();
  }

  async #call<T>(effect: () => T): Promise<T> {
    await this.#delay();
    const result = effect();
    await this.#delay();
    return result;
  }
}
