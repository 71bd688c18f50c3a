import { pack } from "tar-stream";
import { text } from "node:stream/consumers";
import type {
  ContainerDetails,
  ContainerSummary,
} from "../../../../../src/cli/engine-api/container.ts";
import { NodeSpec_Availability } from "../../../../../src/model/generated/types.ts";
import { IMAGES, RecordedScene, type RunOptions } from "./recorded-scene.ts";

export const CREATED_MS = Date.UTC(2020, 0, 2);
export const IMAGE_ID = `sha256:${"e".repeat(64)}`;

export interface ContainerOptions {
  readonly project?: string;
  readonly key?: string;
  readonly image?: string;
  readonly env?: readonly string[];
  /** The suffixes of the labels `com.docker.compose.project.*`. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Such as "shop_db:/data" or "/srv/certs:/certs:ro". */
  readonly mounts?: readonly string[];
  readonly more?: object;
}

/** Returns an engine's inspection of a running container of Compose. */
export function composeContainer(
  options: ContainerOptions = {},
): ContainerDetails & Pick<ContainerSummary, "Labels"> {
  const { project = "shop", key = "db", image = IMAGES.one, env = [], labels = {} } = options;
  const Labels = {
    "com.docker.compose.project": project,
    "com.docker.compose.service": key,
    "com.docker.compose.oneoff": "False",
    ...Object.fromEntries(
      Object.entries(labels).map(([name, value]) => [`com.docker.compose.project.${name}`, value]),
    ),
  };
  const Mounts = (options.mounts ?? []).map((mount) => {
    const [source = "", Destination = "", mode] = mount.split(":");
    const stored = source.startsWith("/")
      ? { Type: "bind", Source: source }
      : { Type: "volume", Name: source, Source: `/volumes/${source}` };
    return { ...stored, Destination, RW: mode !== "ro" };
  });
  return {
    ...{ Id: `${project}-${key}`, Name: `/${project}-${key}-1`, Image: IMAGE_ID, Labels, Mounts },
    Created: new Date(CREATED_MS).toISOString(),
    State: { Running: true },
    Config: { Image: image, Labels, Env: env },
    HostConfig: {},
    NetworkSettings: { Networks: {} },
    ...options.more,
  };
}

/** A scene whose manager runs tasks, and has the image of Compose's containers. */
export async function openComposeHost(): Promise<RecordedScene> {
  const scene = await RecordedScene.open();
  await scene.volumes.setAvailability("m1", NodeSpec_Availability.ACTIVE);
  const RepoDigests = [`app.invalid/app@sha256:${"a".repeat(64)}`];
  const json = { Id: IMAGE_ID, RepoDigests, Config: { Env: ["PATH=/bin"] } };
  scene.engine[`GET /images/${IMAGE_ID}/json`] = { json };
  return scene;
}

export function runUnderCompose({ engine }: RecordedScene, ...all: ContainerOptions[]): void {
  const containers = all.map(composeContainer);
  engine["GET /containers/json"] = ({ query: { filters = "" } }) => {
    const [, project] = /compose\.project=([\w-]+)/.exec(filters) ?? [];
    const isListed = ({ Labels }: (typeof containers)[number]): boolean =>
      project === undefined || Labels["com.docker.compose.project"] === project;
    const json = containers
      .filter(isListed)
      .map((each) => ({ ...each, State: each.State.Running ? "running" : "exited" }));
    return { json };
  };
  for (const json of containers) engine[`GET /containers/${json.Id}/json`] = { json };
}

/** Returns a directory's archive, in which only the last file has this time. */
export function archiveChangedAt(ms: number): Promise<string> {
  const archive = pack();
  const mtime = new Date(CREATED_MS - 60_000);
  archive.entry({ name: "certs", type: "directory", mtime });
  archive.entry({ name: "certs/old", mtime }, "old");
  archive.entry({ name: "certs/live/site", mtime: new Date(ms) }, "site");
  archive.finalize();
  return text(archive);
}

/** Returns the transcript of one command. */
export async function outputOf(
  scene: RecordedScene,
  line: string,
  options?: RunOptions,
): Promise<string> {
  const before = scene.transcript.text.length;
  await scene.record("", line, options);
  return scene.transcript.text.slice(before);
}
