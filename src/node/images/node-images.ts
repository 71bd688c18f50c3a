import type { ImagePushRequest, PushedImage } from "../../api/node-control.ts";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { STORE_PORT } from "../../model/images/reference.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { BlobsService } from "../../wire/generated/services.ts";
import type { ImageStoreAccess } from "../../worker/engine/create/image-pulls.ts";
import { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { Manager } from "../manager/manager.ts";
import type { Member } from "../membership/member.ts";
import { pruneEngine } from "../../features/images/node/prune-engine.ts";
import { pushImage } from "./push-image.ts";
import { servePull } from "../../features/images/node/pulls.ts";
import { LoopbackRegistry } from "../../features/images/node/registry.ts";
import { BlobClient, SILENCE_MS } from "../../features/images/node/store/blob-client.ts";
import { backoffMs } from "../../base/backoff.ts";
import { retry } from "../../system/async/retry.ts";

const FIRST_PRUNE_MS = 60_000;
/** Applies while the engine has images of the store. */
const PRUNE_INTERVAL_MS = 600_000;
const PRUNE_RETRY = { firstMs: 500, maxMs: PRUNE_INTERVAL_MS };
/** After a pull or push, so that the engine starts the new tasks first. */
const PRUNE_DELAY_MS = 5000;

export interface NodeImagesDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly socketPath: string;
  readonly member: () => Member;
}

/** Connects this node's engine to the image store. */
export class NodeImages implements ImageStoreAccess {
  readonly #deps: NodeImagesDeps;
  readonly #http: DockerHttp;
  readonly #registry: LoopbackRegistry;
  readonly #used = new Wake();
  #transferCount = 0;

  constructor(deps: NodeImagesDeps) {
    this.#deps = deps;
    this.#http = new DockerHttp(deps);
    this.#registry = new LoopbackRegistry(STORE_PORT, deps.log);
  }

  withAccess(pull: (registryAuth: string) => Promise<void>): Promise<void> {
    const member = this.#deps.member();
    const client = new BlobClient({
      clock: this.#deps.clock,
      dialer: member.dialer,
      addresses: () => otherManagers(member),
      local: () => member.manager?.agentChannel(),
    });
    let failure: OperationalError | undefined;
    return this.#transfer(async () => {
      const grant = await this.#registry.grant((call) =>
        servePull(client, call).catch((error: unknown) => {
          if (error instanceof OperationalError && !call.signal.aborted) failure = error;
          throw error;
        }),
      );
      try {
        await pull(grant.auth);
      } catch (cause) {
        // The engine hides the reason behind an HTTP status.
        throw failure ? new OperationalError("notFound", messageOf(failure), { cause }) : cause;
      } finally {
        await grant.revoke();
        client.close();
      }
    });
  }

  push(manager: Manager, request: ImagePushRequest, signal: AbortSignal): Promise<PushedImage> {
    const { dialer } = this.#deps.member();
    const deps = { ...this.#deps, http: this.#http, registry: this.#registry, manager, dialer };
    return this.#transfer(() => pushImage(deps, request, signal));
  }

  /** Prunes the engine's images until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, log, member } = this.#deps;
    const deps = {
      http: this.#http,
      known: (keys: readonly string[], inner: AbortSignal) => this.#known(keys, inner),
      tasks: () => member().assignedTasks(),
      isBusy: () => this.#transferCount > 0,
    };
    await this.#used.wait(signal, { clock, ms: FIRST_PRUNE_MS });
    const backoff = (error: unknown, failureCount: number): number => {
      log.warn("cannot remove unused images, retrying", { error });
      return backoffMs(PRUNE_RETRY, failureCount);
    };
    for (;;) {
      await clock.sleep(PRUNE_DELAY_MS, signal);
      if (signal.aborted) break;
      const prune = (): Promise<boolean> => pruneEngine(deps, signal);
      // It rejects only after an abort.
      const hasImages = await retry({ clock, signal, backoff }, prune).catch(() => false);
      await this.#used.wait(signal, hasImages ? { clock, ms: PRUNE_INTERVAL_MS } : undefined);
    }
    this.#http.close();
  }

  async #known(keys: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const channel = this.#deps.member().dialManager();
    const response = await withDeadline(this.#deps.clock, SILENCE_MS, signal, (inner) =>
      channel.unary(BlobsService.Known, { keys }, { signal: inner }),
    ).finally(() => channel.close());
    return response.keys;
  }

  async #transfer<T>(work: () => Promise<T>): Promise<T> {
    this.#transferCount++;
    try {
      return await work();
    } finally {
      this.#transferCount--;
      this.#used.set();
    }
  }
}

function otherManagers({ knownManagers, state }: Member): readonly string[] {
  const addresses = knownManagers.length > 0 ? knownManagers : state.managers;
  return [...new Set(addresses)].filter((address) => address !== state.advertiseAddress);
}
