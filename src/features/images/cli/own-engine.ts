import { text } from "node:stream/consumers";
import { ignoreNotFound } from "../../../base/errors.ts";
import { splitReference } from "../../../model/images/reference.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { startDocker } from "./docker-cli.ts";

export interface ImageInspection {
  readonly Id?: string;
  readonly Os?: string;
  readonly Architecture?: string;
  readonly Variant?: string;
  readonly RepoDigests?: readonly string[] | null;
  /** Only with the query `manifests`, and containerd's image store. */
  readonly Manifests?: readonly { readonly ID: string; readonly Available: boolean }[] | null;
  readonly RootFS?: { readonly Layers?: readonly string[] };
  readonly Config?: {
    readonly User?: string;
    readonly Env?: readonly string[] | null;
    readonly Volumes?: object | null;
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly Healthcheck?: { readonly Test?: readonly string[] | null } | null;
  } | null;
}

/** A deployer may not use the manager's engine, and Docker's builder would not send a token. */
export async function buildsOnClient({ client }: CommandContext): Promise<boolean> {
  return client.hasToken || (await client.isDeployer());
}

/** Returns the name of a project's image in the store. A deployer's must begin with its stack. */
export async function storeNameOf(
  { client }: CommandContext,
  stack: string,
  image: string,
): Promise<string> {
  if (!(await client.isDeployer())) return image;
  const { name, tag } = splitReference(image);
  return `${name.startsWith(`${stack}/`) ? "" : `${stack}/`}${name}${tag === "" ? "" : `:${tag}`}`;
}

/** Returns undefined if this machine has no engine, or that cannot get the image. */
export async function inspectOwnImage(
  context: CommandContext,
  image: string,
  mayPull: boolean,
): Promise<ImageInspection | undefined> {
  const run = async (command: string): Promise<string | undefined> => {
    const call = { args: ["image", command, "--", image], isOwnEngine: true, isQuiet: true };
    const { stdout, exitCode } = startDocker(context, call);
    const [code, output] = await Promise.all([exitCode.catch(ignoreNotFound), text(stdout)]);
    return code === 0 ? output : undefined;
  };
  let json = await run("inspect");
  if (json === undefined && mayPull && (await run("pull")) !== undefined)
    json = await run("inspect");
  return json === undefined ? undefined : (JSON.parse(json) as ImageInspection[])[0];
}
