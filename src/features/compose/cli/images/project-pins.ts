import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { isJobService } from "../../core/project/project-services.ts";
import { pinOfSpec, taggedPinOf } from "../../core/spec-image.ts";
import type { StackTrust } from "../../core/up/stack-trust.ts";
import type { ProjectImage } from "../../../../model/generated/types.ts";
import {
  canonicalImage,
  currentPins,
  hasDigest,
  isPinOf,
  pinFor,
  pinsToRecord,
  type Pin,
} from "../../../../model/images/pins.ts";
import {
  TASK_IMAGE_HEADER,
  isStoredImage,
  splitReference,
} from "../../../../model/images/reference.ts";
import { isPinnedTag } from "../../../../model/images/tag-checks.ts";
import { ignoreFailure, inspectOnManager } from "../../../images/cli/inspect-image.ts";
import { RegistryLogins, type LoginOptions } from "./registry-logins.ts";

interface PinOptions extends LoginOptions {
  readonly trust?: StackTrust | undefined;
}

/** The digest of each tag of a project, during one command. Tags are canonical. */
export class ProjectPins {
  readonly logins: RegistryLogins;
  readonly #context: CommandContext;
  readonly #trust: StackTrust | undefined;
  readonly #deployed: readonly Pin[];
  readonly #pins: Map<string, ProjectImage>;
  readonly #lookups = new Map<string, Promise<Pin | undefined>>();

  constructor(
    context: CommandContext,
    recorded: readonly ProjectImage[],
    services: readonly Service[],
    { trust, ...options }: PinOptions = {},
  ) {
    // If the services of a tag differ, the oldest one with data decides.
    // Jobs come last, because a rollback leaves them at the newer image.
    const rank = ({ Spec: spec, CreatedAt: time }: Service): string =>
      `${Number(isJobService({ Spec: spec }))} ${spec.TaskTemplate.ContainerSpec?.Mounts?.length ? 0 : 1} ${time}`;
    const deployed = services
      .toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1))
      .map((each) => ({
        ...taggedPinOf(each.Spec),
        isPrivate: trust?.sharesImage(each) === false,
      }));
    this.#context = context;
    this.logins = new RegistryLogins(context, options);
    this.#trust = trust;
    this.#deployed = deployed.map(({ pin }) => pin);
    this.#pins = new Map(currentPins(recorded, deployed));
  }

  get recorded(): readonly ProjectImage[] {
    return pinsToRecord(this.#pins);
  }

  /** Returns the image for a new service, or for the deployed `service`. */
  get(tag: string, service?: Service): Pin | undefined {
    return pinFor(tag, this.#pins.get(tag), service && pinOfSpec(service.Spec));
  }

  forget(tag: string): void {
    this.#pins.delete(tag);
  }

  /** Pins a tag that is new to the project. Returns false if it has no known digest. */
  async add(tag: string): Promise<boolean> {
    if (this.#pins.has(tag)) return true;
    const [latest, local] = await Promise.all([this.#lookUp(tag), this.#localReferences(tag)]);
    const [older] = latest && local.includes(latest.reference) ? [] : local;
    const pin = older === undefined ? latest : await this.#keepLocal(tag, older, latest);
    if (pin) this.#pins.set(tag, { ...pin, name: tag, replaces: [] });
    return pin !== undefined;
  }

  /** Moves a tag to the registry's current image. Returns false if the registry does not name one. */
  async pull(tag: string): Promise<boolean> {
    const latest = await this.#lookUp(tag);
    if (!latest) return false;
    const pin = await this.#unlessSame(this.#pins.get(tag), latest);
    const others = this.#deployed.flatMap((each) =>
      isPinOf(tag, each) && each.reference !== pin.reference ? each.reference : [],
    );
    this.#pins.set(tag, { ...pin, name: tag, replaces: [...new Set(others)].sort() });
    return true;
  }

  /** Returns the recorded images that a lookup has just found. */
  async lookedUp(): Promise<readonly ProjectImage[]> {
    const { recorded } = this;
    const found = await Promise.all(recorded.map(async ({ name }) => this.#lookups.get(name)));
    return recorded.filter(({ reference }, index) => found[index]?.reference === reference);
  }

  /** Keeps `pinned` if `latest` differs only for platforms that no node has, so that no service restarts for it. */
  async #unlessSame(pinned: Pin | undefined, latest: Pin): Promise<Pin> {
    const isKept =
      pinned !== undefined &&
      pinned.reference !== latest.reference &&
      isPinnedTag(pinned.reference) &&
      (await this.logins.isSameOnNodes(pinned, latest));
    if (isKept) this.#trust?.addLookup(pinned);
    return isKept ? pinned : latest;
  }

  /** As under Compose, an image that the host has wins: the data there may depend on its version. */
  async #keepLocal(tag: string, reference: string, latest?: Pin): Promise<Pin | undefined> {
    const { stderr } = this.#context;
    const published = await this.#lookUp(reference);
    if (!latest) return published;
    stderr.write(
      `Using the manager's version of ${tag}. The registry has another: --pull always deploys that\n`,
    );
    if (!published)
      stderr.write(
        `WARNING: other nodes cannot pull this version of ${tag}: set pull_policy: never to send it to them\n`,
      );
    return published ?? { reference, platforms: [] };
  }

  async #localReferences(tag: string): Promise<readonly string[]> {
    if (hasDigest(tag) || isStoredImage(tag) || (await this.#context.client.isDeployer()))
      return [];
    const digests = (await inspectOnManager(this.#context, tag))?.RepoDigests ?? [];
    return digests
      .filter((each) => canonicalImage(each).startsWith(`${repositoryOf(tag)}@`))
      .map((each) => `${tag}@${splitReference(each).digest}`);
  }

  #lookUp(image: string): Promise<Pin | undefined> {
    const ask = async (): Promise<Pin | undefined> => {
      const pin = await this.logins.lookUp(image);
      if (pin) this.#trust?.addLookup(pin);
      return pin && hasDigest(pin.reference) ? pin : undefined;
    };
    const lookup = this.#lookups.get(image) ?? ask();
    this.#lookups.set(image, lookup);
    return lookup;
  }
}

/**
 * Moves the tags in the manager's engine, which a pull by digest does not. `ProjectPins.add` and
 * `docker compose` would find older images.
 */
export async function tagOnManager(
  { client }: CommandContext,
  images: readonly ProjectImage[],
): Promise<void> {
  if (await client.isDeployer()) return;
  const tagging = images.map(({ name, reference }) => {
    const query = { repo: repositoryOf(name), tag: splitReference(name).tag };
    const path = `/images/${encodeURIComponent(reference)}/tag`;
    const headers = { [TASK_IMAGE_HEADER]: reference };
    return client.post(path, undefined, { query, headers }).catch(ignoreFailure);
  });
  await Promise.all(tagging);
}

export function repositoryOf(tag: string): string {
  return tag.slice(0, tag.lastIndexOf(":"));
}
