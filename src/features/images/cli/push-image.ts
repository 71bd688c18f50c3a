import { OperationalError, ignoreNotFound, reasonOf } from "../../../base/errors.ts";
import { jsonLines } from "../../../cli/client/json-lines.ts";
import { goArchitecture } from "../../../model/task/requirements.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type {
  Image,
  PushLine,
  PushProgress,
  PushedImage,
} from "../../../model/images/image-types.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { startDocker } from "./docker-cli.ts";
import { inspectOwnImage } from "./own-engine.ts";
import { splitReference } from "../../../model/images/reference.ts";
import { listNames } from "../../../base/text.ts";

export const IMAGES_PATH = "/skein/images";
/** Interval of progress lines where they cannot be overwritten. */
const LOG_INTERVAL_MS = 5000;
const CLEAR_LINE = "\r\x1b[K";

export async function listImages({ client }: CommandContext): Promise<readonly Image[]> {
  return client.get<Image[]>(IMAGES_PATH).catch((error: unknown) => {
    if (reasonOf(error) !== "unknownRoute") throw error;
    return refuse(
      `The cluster at ${client.host} has no image store: upgrade its managers to 0.2.0 or newer, or use a registry`,
    );
  });
}

/** Pushes an image of this machine's engine to the store as `name`, without the daemon's engine. */
export async function uploadImage(
  context: CommandContext,
  source: string,
  name = source,
): Promise<PushedImage> {
  if (!(await inspectOwnImage(context, source, false)))
    refuse(`No such image: ${source}. Build or pull it on this machine first`);
  // Without a tag, the archive would contain all images of that name.
  const args = ["image", "save", "--", withTag(source)];
  const { stdout, exitCode } = startDocker(context, { args, isOwnEngine: true });
  const pushed = pushImage(context, name, { archive: stdout }).finally(() => stdout.destroy());
  return (await Promise.all([pushed, exitCode]))[0];
}

export function withTag(image: string): string {
  return splitReference(image).tag === "" ? `${image}:latest` : image;
}

interface PushSource {
  readonly archive?: AsyncIterable<Uint8Array>;
  /** The image's tag in the engine. Only its host may differ from the name. */
  readonly source?: string;
}

/** Pushes an archive or an image of the daemon's engine to the cluster's store, with progress on stderr. */
export async function pushImage(
  context: CommandContext,
  image: string,
  { archive, source = image }: PushSource = {},
): Promise<PushedImage> {
  const { client, stderr, clock } = context;
  let shownAtMs = clock.monotonicMs();
  const clearLine = (): void => {
    if (stderr.isTerminal) void stderr.writeBytes(Buffer.from(CLEAR_LINE)); // write() would escape it.
  };
  const showProgress = (progress: PushProgress): void => {
    if (!stderr.isTerminal && clock.monotonicMs() - shownAtMs < LOG_INTERVAL_MS) return;
    shownAtMs = clock.monotonicMs();
    const text = `${image}: ${progressText(progress)}`;
    clearLine();
    stderr.write(stderr.isTerminal ? text.slice(0, stderr.columns - 1) : `${text}\n`);
  };
  const response = archive
    ? client.download(`${IMAGES_PATH}/archive`, { query: { image }, upload: archive })
    : client.download(IMAGES_PATH, { query: { image: source } });
  for await (const { Progress, Pushed, Error } of jsonLines<PushLine>(response)) {
    if (Progress) showProgress(Progress);
    else clearLine();
    if (Error !== undefined) refuse(`Cannot push ${image}: ${Error}`);
    if (!Pushed) continue;
    const sent = `${formatBytes(Pushed.SentBytes)} of ${formatBytes(Pushed.Size)}`;
    stderr.write(`Pushed ${image}: sent ${sent}\n`);
    return Pushed;
  }
  throw new OperationalError("unavailable", `The daemon stopped during the push of ${image}`);
}

function progressText({ Step, Bytes, TotalBytes = 0 }: PushProgress): string {
  if (Step === "upload") return `storing, ${formatBytes(Bytes)}`;
  return `copying to the managers, ${formatBytes(Bytes)} of ${formatBytes(TotalBytes)}`;
}

/** True if this machine's engine has another version than the daemon's. Refuses if neither has the image. */
export async function needsSending(context: CommandContext, image: string): Promise<boolean> {
  const { client } = context;
  const [local, remote] = await Promise.all([
    context.runProgram("docker", ["image", "inspect", "--format", "{{.Id}}", "--", image], "").then(
      ({ exitCode, stdout }) => (exitCode === 0 ? stdout.trim() : undefined),
      () => undefined, // Without the program, only the daemon's engine can have the image.
    ),
    client.get<{ Id: string }>(`/images/${encodeURIComponent(image)}/json`).catch(ignoreNotFound),
  ]);
  if (local === undefined && !remote)
    refuse(`No such image: ${image}. Build or pull it on this machine or on the manager first`);
  return local !== undefined && local !== remote?.Id;
}

/** Copies an image from this machine's engine to the daemon's, unless that already has it. */
export async function sendLocalImage(context: CommandContext, image: string): Promise<void> {
  const { client, stderr } = context;
  if (!(await needsSending(context, image))) return;
  stderr.write(`Sending ${image} to ${client.host}\n`);
  const { stdout, exitCode } = startDocker(context, { args: ["image", "save", "--", image] });
  const load = async (): Promise<void> => {
    const response = client.download("/images/load", { query: { quiet: true }, upload: stdout });
    for await (const { errorDetail } of jsonLines<{ errorDetail?: { message: string } }>(response))
      if (errorDetail) refuse(`Cannot load ${image} on the manager: ${errorDetail.message}`);
  };
  const [code] = await Promise.all([exitCode, load().finally(() => stdout.destroy())]);
  if (code !== 0) refuse(`"docker image save ${image}" failed`);
}

/** Omits the nodes that have not described themselves yet. */
export async function nodePlatforms({
  client,
}: CommandContext): Promise<readonly Readonly<Record<"name" | "platform", string>>[]> {
  return (await client.get<Node[]>("/nodes")).flatMap(({ Description: node }) => {
    const { OS = "", Architecture = "" } = node?.Platform ?? {};
    const platform = `${OS}/${goArchitecture(Architecture)}`;
    return OS === "" ? [] : { name: node?.Hostname ?? "", platform };
  });
}

/** Warns of the nodes that cannot run an image. `remedy` receives the platforms of all nodes. */
export async function warnOfOtherPlatforms(
  context: CommandContext,
  images: readonly PushedImage[],
  remedy: (platforms: readonly string[]) => string,
): Promise<void> {
  const { stderr } = context;
  const nodes = await nodePlatforms(context);
  for (const { Name, Platforms } of images) {
    const others = nodes.filter(({ platform }) => !Platforms.includes(platform));
    if (others.length === 0 || Platforms.length === 0) continue;
    const names = listNames(others.map(({ name, platform }) => `${name} (${platform})`).sort());
    const all = [...new Set(nodes.map(({ platform }) => platform))].sort();
    const text = `${Name} is for ${Platforms.join(", ")}, so it gets no tasks on ${names}. ${remedy(all)}`;
    stderr.write(`WARNING: ${escapeForTerminal(stderr, text)}\n`);
  }
}
