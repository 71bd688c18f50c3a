import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { isOlder } from "../../../rpc/engine-api/version.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { ServiceSpec } from "../../../cli/engine-api/service.ts";
import { CHECK_TAG_PATH, type TagCheckJson } from "../../../model/images/image-types.ts";
import { ignoreFailure } from "./inspect-image.ts";
import { hasDigest, type Pin } from "../../../model/images/pins.ts";

/** From this API version on, the client resolves image digests instead of the daemon. */
const CLIENT_DIGEST_API = "1.30";

/** The engine waits without limit for a registry that accepts connections but does not answer. */
const LOOKUP_TIMEOUT_MS = 30_000;
/** Retry delays after a registry's 429, so that the service does not start without a digest. */
const RATE_LIMIT_RETRIES_MS = [1000, 2000, 4000, 8000];
const RATE_LIMITED = /too ?many ?requests|rate limit|\b429\b/i;

interface RegistryContext extends Pick<CommandContext, "client" | "clock" | "interrupt"> {
  readonly stderr: Pick<CommandContext["stderr"], "write">;
}

interface Distribution {
  readonly Descriptor?: { readonly digest?: string };
  readonly Platforms?: readonly { readonly architecture?: string; readonly os?: string }[] | null;
}

/**
 * Pins the image to its current digest, so that all nodes run the same image, and records its
 * platforms. An unreachable registry is only a warning: the nodes may reach it or already have the
 * image. Source: docker client, service_create.go resolveContainerSpecImage.
 */
export async function pinImage(
  context: RegistryContext,
  spec: ServiceSpec,
  headers: Readonly<Record<string, string>>,
): Promise<{ readonly spec: ServiceSpec; readonly warnings: readonly string[] }> {
  const image = spec.TaskTemplate.ContainerSpec?.Image ?? "";
  if (isOlder(await context.client.version(), CLIENT_DIGEST_API)) return { spec, warnings: [] };
  const pin = await lookUpImage(context, image, headers);
  return pin
    ? { spec: withPin(spec, pin), warnings: [] }
    : { spec, warnings: [digestWarning(image)] };
}

/** Returns undefined if the registry does not answer, or does not have the image. */
export async function lookUpImage(
  context: RegistryContext,
  image: string,
  headers: Readonly<Record<string, string>>,
): Promise<Pin | undefined> {
  let distribution: Distribution;
  try {
    distribution = await queryRegistry(context, image, headers);
  } catch (error) {
    if (errorCodeOf(error) === "cancelled") throw error;
    return undefined;
  }
  const digest = distribution.Descriptor?.digest ?? "";
  return {
    reference: digest === "" || hasDigest(image) ? image : `${image}@${digest}`,
    // ARM variants are compatible with each other, so do not constrain the architecture.
    platforms: (distribution.Platforms ?? []).map(
      ({ os = "", architecture = "" }) => `${os}/${architecture.replace(/^arm$/i, "")}`,
    ),
  };
}

export function withPin(spec: ServiceSpec, { reference, platforms }: Pin): ServiceSpec {
  const { TaskTemplate: task } = spec;
  const Platforms = platforms.map((platform) => {
    const [OS = "", Architecture = ""] = platform.split("/");
    return { ...(Architecture !== "" && { Architecture }), ...(OS !== "" && { OS }) };
  });
  return {
    ...spec,
    TaskTemplate: {
      ...task,
      ContainerSpec: { ...task.ContainerSpec, Image: reference },
      Placement: { ...task.Placement, ...(Platforms.length > 0 && { Platforms }) },
    },
  };
}

async function queryRegistry(
  { client, clock, interrupt, stderr }: RegistryContext,
  image: string,
  headers: Readonly<Record<string, string>>,
): Promise<Distribution> {
  const lookUp = (): Promise<Distribution> =>
    withDeadline(clock, LOOKUP_TIMEOUT_MS, interrupt, (signal) =>
      client.get<Distribution>(`/distribution/${image}/json`, {}, headers, signal),
    );
  for (const retryInMs of RATE_LIMIT_RETRIES_MS) {
    try {
      return await lookUp();
    } catch (error) {
      if (errorCodeOf(error) === "cancelled" || !RATE_LIMITED.test(messageOf(error))) throw error;
    }
    stderr.write(
      `The registry of ${image} is rate limiting requests: retrying in ${retryInMs / 1000} s\n`,
    );
    await clock.sleep(retryInMs, interrupt);
  }
  return lookUp();
}

export function digestWarning(image: string): string {
  return (
    `image ${image} could not be accessed on a registry to record\nits digest. ` +
    `Each node will access ${image} independently,\npossibly leading to different nodes running ` +
    "different\nversions of the image.\n"
  );
}

/** True if `latest` differs from `pinned` only for platforms that no node has. Any failure means false. */
export async function isSameOnNodes(
  { client }: RegistryContext,
  pinned: Pin,
  latest: Pin,
  headers: Readonly<Record<string, string>>,
): Promise<boolean> {
  const query = { reference: pinned.reference };
  const check = await client
    .post<TagCheckJson>(CHECK_TAG_PATH, undefined, { query, headers })
    .catch(ignoreFailure);
  return check?.Moved === false && latest.reference.endsWith(`@${check.Digest}`);
}
