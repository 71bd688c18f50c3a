import type { ImagePushRequest, PushedImage } from "../../api/node-control.ts";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { STORE_PORT } from "../../model/images/reference.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { BlobsService, ImageCopiesService } from "../../wire/generated/services.ts";
import {
  type ImageStoreAccess,
  ImagePulls,
  type KeptCopies,
} from "../../worker/engine/create/image-pulls.ts";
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
import type { Cleanup } from "../../worker/engine/disks/cleanup.ts";
import type { UnaryMethod } from "../../system/rpc.ts";
import { askManagers, otherManagers } from "./ask-managers.ts";
import { ImagesAhead } from "../../features/images/node/keep/images-ahead.ts";
import type { CompareTag } from "../../features/images/manager/tag-checks.ts";
import type { Capture } from "../../features/images/node/keep/keeper.ts";

const FIRST_PRUNE_MS = 60_000;
/** Applies while the engine has images of the store. */
const PRUNE_INTERVAL_MS = 600_000;
const PRUNE_RETRY = { firstMs: 500, maxMs: PRUNE_INTERVAL_MS };
/** After a pull or push, so that the engine starts the new tasks first. */
const PRUNE_DELAY_MS = 5000;

export interface NodeImagesDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly socketPath: string;
  readonly member: () => Member;
  readonly cleanup: Cleanup;
}

/** Connects this node's engine to the image store. */
export class NodeImages implements ImageStoreAccess {
  readonly #deps: NodeImagesDeps;
  readonly #http: DockerHttp;
  readonly #registry: LoopbackRegistry;
  readonly #pulls: ImagePulls;
  readonly #ahead: ImagesAhead;
  readonly #used = new Wake();
  #transferCount = 0;

  constructor(deps: NodeImagesDeps) {
    this.#deps = deps;
    this.#http = new DockerHttp(deps);
    this.#registry = new LoopbackRegistry(STORE_PORT, deps.log);
    this.#pulls = new ImagePulls(this.#http, deps.clock, this, deps.cleanup);
    this.#ahead = new ImagesAhead({
      ...deps,
      pulls: this.#pulls,
      sync: async (errors, signal) => {
        if (!deps.member().hasSession) throw new OperationalError("unavailable", "No session");
        return (await this.#ask(ImageCopiesService.Sync, { nodeId: "", errors }, signal)).images;
      },
    });
  }

  readonly copies: KeptCopies = {
    known: (wanted) => this.#ahead.copyOf(wanted),
    find: (wanted, signal) =>
      this.#ask(ImageCopiesService.Find, wanted, signal).then(
        ({ copy }) => copy,
        () => "",
      ),
  };

  readonly capture: Capture = async (job, target, signal) => {
    const { capture } = await import("../../features/images/node/keep/capture.ts");
    const { clock, member } = this.#deps;
    const deps = { clock, http: this.#http, pulls: this.#pulls, disks: () => member().disks() };
    return capture(deps, job, target, signal);
  };

  readonly compareTag: CompareTag = async (query, signal) => {
    const [{ compareTag }, { RegistryClient }, info] = await Promise.all([
      import("../../features/images/node/keep/compare-tag.ts"),
      import("../../features/images/node/keep/registry-client.ts"),
      this.#http.call({ path: "/info" }, signal),
    ]);
    return compareTag(
      await RegistryClient.open(query.source, query.registryAuth, info, signal),
      query,
    );
  };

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

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#prune(signal), this.#ahead.run(signal)]);
    this.#http.close();
  }

  #ask<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    parent: AbortSignal,
  ): Promise<Response> {
    const { clock, member } = this.#deps;
    return askManagers(
      clock,
      member(),
      (channel, signal) => channel.unary(method, request, { signal }),
      parent,
    );
  }

  async #prune(signal: AbortSignal): Promise<void> {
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
