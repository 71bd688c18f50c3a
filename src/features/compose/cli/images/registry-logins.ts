import type { CommandContext } from "../../../../cli/command.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import { registryAuthHeader, registryOf } from "../../../../cli/spec/registry-auth.ts";
import { canonicalImage, type Pin } from "../../../../model/images/pins.ts";
import { SerialQueue } from "../../../../system/async/serial-queue.ts";
import { lookUpImage } from "../../../images/cli/image-digest.ts";

export interface LoginOptions {
  /** Sends the user's login with every image. */
  readonly withRegistryAuth?: boolean;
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

  async #offer(image: string): Promise<boolean> {
    const [context, registry] = [this.#context, registryOf(image)];
    if (this.#options.asks !== true || !context.ask) return false;
    const earlier = this.#answers.get(registry);
    if (earlier !== undefined) return earlier;
    const header = await registryAuthHeader(image, context).catch(() => ({}));
    if (Object.keys(header).length === 0) return false;
    context.stderr.write(`The cluster cannot find ${image}. A private image needs your login.\n`);
    const agrees =
      (await confirm(context, `Store your login for ${registry} in the cluster?`)) === true;
    this.#answers.set(registry, agrees);
    return agrees;
  }
}

function repositoryOf(image: string): string {
  return canonicalImage(image).replace(/(:[\w.-]+)?(@.*)?$/, "");
}
