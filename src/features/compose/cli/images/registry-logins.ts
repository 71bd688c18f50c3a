import type { CommandContext } from "../../../../cli/command.ts";
import { registryAuthHeader, registryOf } from "../../../../cli/spec/registry-auth.ts";
import { canonicalImage, type Pin } from "../../../../model/images/pins.ts";
import { SerialQueue } from "../../../../system/async/serial-queue.ts";
import { isSameOnNodes, lookUpImage } from "../../../images/cli/image-digest.ts";
import { pullAndInspect } from "../../../images/cli/inspect-image.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import { ask } from "../stack/ask.ts";

export interface LoginOptions {
  /** Sends the user's login with every image. */
  readonly withRegistryAuth?: boolean | undefined;
  /** On a terminal, offers it for an image that the registry does not show without one. */
  readonly asks?: boolean;
}

/** Decides for which images one command sends the user's `docker login` to the cluster. */
export class RegistryLogins {
  readonly #context: CommandContext;
  readonly #options: LoginOptions;
  /** True for each repository that a lookup has found only with the login. */
  readonly #isPrivate = new Map<string, boolean>();
  /** By registry. */
  readonly #answers = new Map<string, boolean>();
  readonly #questions = new SerialQueue();

  constructor(context: CommandContext, options: LoginOptions) {
    this.#context = context;
    this.#options = options;
  }

  isUsed(image: string): boolean {
    return (
      this.#options.withRegistryAuth === true || this.#isPrivate.get(repositoryOf(image)) === true
    );
  }

  async lookUp(image: string): Promise<Pin | undefined> {
    const [context, repository] = [this.#context, repositoryOf(image)];
    const withLogin = async (): Promise<Pin | undefined> =>
      lookUpImage(context, image, await registryAuthHeader(image, context));
    if (this.isUsed(image)) return withLogin();
    const open = await lookUpImage(context, image, {});
    if (open && !this.isUsed(image)) this.#isPrivate.set(repository, false);
    if (open || this.#isPrivate.get(repository) === false) return open;
    const pin = (await this.#questions.run(() => this.#offer(image)))
      ? await withLogin()
      : undefined;
    if (pin) this.#isPrivate.set(repository, true);
    return pin;
  }

  /**
   * True if the pins differ only for platforms that no node has. Call it after `lookUp` has found
   * `latest`, which decides on the login.
   */
  async isSameOnNodes(pinned: Pin, latest: Pin): Promise<boolean> {
    const { reference } = latest;
    const headers = this.isUsed(reference)
      ? await registryAuthHeader(reference, this.#context)
      : {};
    return isSameOnNodes(this.#context, pinned, latest, headers);
  }

  /** Also offers the login for an image that needs no lookup, as after a failed deployment. */
  async pull(image: string): Promise<ImageInspection | undefined> {
    const wasUsed = this.isUsed(image);
    const found = await pullAndInspect(this.#context, image, wasUsed);
    if (found || wasUsed || !(await this.#mayOffer(image))) return found;
    await this.lookUp(image);
    return this.isUsed(image) ? pullAndInspect(this.#context, image, true) : undefined;
  }

  async #mayOffer(image: string): Promise<boolean> {
    if (this.#options.asks !== true || !this.#context.ask) return false;
    return Object.keys(await registryAuthHeader(image, this.#context).catch(() => ({}))).length > 0;
  }

  async #offer(image: string): Promise<boolean> {
    const [context, registry] = [this.#context, registryOf(image)];
    const earlier = this.#answers.get(registry);
    if (earlier !== undefined) return earlier;
    if (!(await this.#mayOffer(image))) return false;
    const lines = [`The cluster cannot find ${image}. A private image needs your login.`];
    const text = `Store your login for ${registry} in the cluster?`;
    const agrees = (await ask(context, [{ lines, text }])).size === 0;
    this.#answers.set(registry, agrees);
    return agrees;
  }
}

function repositoryOf(image: string): string {
  return canonicalImage(image).replace(/(:[\w.-]+)?(@.*)?$/, "");
}
