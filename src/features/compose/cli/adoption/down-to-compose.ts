import { findNode } from "../../../../cli/client/nodes.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { shellWord } from "../../../../cli/notation/shell-words.ts";
import type { ProjectFlags } from "../files/locate-project.ts";
import { confirm, DECLINED } from "../../../../cli/prompts/confirm.ts";
import { makeComposeContainer, type ComposeContainer } from "../../../../model/generated/types.ts";
import { hasDigest } from "../../../../model/images/pins.ts";
import { isStoredImage } from "../../../../model/images/reference.ts";
import { COMPOSE_LABELS } from "../../../../model/labels/compose-labels.ts";
import { IMAGE_LABEL, STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isPathName } from "../../../../model/task/origins.ts";
import { defaultImageName } from "../../core/project/image.ts";
import { templateOf } from "../../core/project/volumes.ts";
import { sourcesOf } from "../../core/up/source-changes.ts";
import type { Project } from "../files/read-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { withProject } from "../project/project-lock.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { removeProject, type DownOptions } from "../down/down-project.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { checkNotTaken, dataToHandBack, handBack, mustChange, type HandBack } from "./hand-back.ts";
import {
  dataText,
  isPooled,
  readProjectStorage,
  type ProjectData,
  type ProjectStorage,
} from "../project/project-data.ts";
import { scopedName } from "../../core/model.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { missingExternalNetworks } from "../stack/stack-networks.ts";

type Options = Pick<DownOptions, "plan" | "yes" | "takeLock"> & { readonly files: ProjectFlags };
type Target = Omit<HandBack, "freesProxy" | "containers">;
type Scope = Pick<HandBack, "stack" | "project">;

/** `down --to-compose`. */
export async function downToCompose(
  context: CommandContext,
  scope: Scope,
  name: string,
  options: Options,
): Promise<void> {
  if (await context.client.isDeployer()) refuse("--to-compose needs an admin: ask one to run it");
  const { ID: nodeId, Description: description } = await findNode(context.client, name);
  const command = composeUpLine(options.files);
  const target = { ...scope, nodeId, host: description.Hostname ?? name, command };
  const finish = await withProject(
    context,
    scope.stack,
    { ...options, command: "down" },
    (held, locked) => run(locked, held, target, options),
  );
  if (!finish) return;
  await finish(context);
  const next = `Now run "${command}" in the project's folder on ${target.host}`;
  writeLines(context.stdout, [next]);
}

/** Repeats this command's project flags: with another name or other files, Compose would start on other data. */
function composeUpLine(files: ProjectFlags): string {
  const flags = Object.entries({
    "-p": files.projectName,
    "--project-directory": files.projectDirectory,
    "-f": files.file,
    "--env-file": files.envFile,
    "--profile": files.profile,
  }).flatMap(([flag, values]) => [values ?? []].flat().flatMap((each) => [flag, shellWord(each)]));
  return ["docker compose", ...flags, "up -d"].join(" ");
}

async function run(
  context: CommandContext,
  held: HeldProject,
  target: Target,
  { plan = false, yes = false }: Options,
): Promise<Awaited<ReturnType<typeof handBack>> | undefined> {
  const { client, stderr } = context;
  const { stack, project, nodeId, host } = target;
  const existing = await listStackObjects<Service>(client, "services", stack);
  const storage = await readProjectStorage(context, held, stack, existing);
  if (existing.length + storage.data.length === 0) refuse(`Nothing found in project: ${stack}`);
  checkNotTaken(storage.data, existing, [...(project?.model.services.keys() ?? [])]);
  const data = dataToHandBack(storage.data, existing, nodeId);
  const routed = (await client.get<Service[]>("/services")).filter(({ Spec: spec }) =>
    LABELS.route.isSet(spec.Labels),
  );
  const freesProxy =
    routed.length > 0 && routed.every(({ Spec: spec }) => spec.Labels?.[STACK_LABEL] === stack);
  const lines = [
    ...data.flatMap((each) => describe(each, target)),
    `Any stopped containers of docker compose on ${host} are removed. Their volumes stay.`,
    ...(await externalWarnings(context, target)),
    ...(freesProxy ? ["The proxy has no other routes, and is disabled."] : []),
  ];
  writeLines(stderr, lines);
  if (plan) {
    await removeProject(
      context,
      held,
      { stack, project },
      { plan, removeOrphans: true, volumes: false },
    );
    return undefined;
  }
  const answer =
    yes || (await confirm(context, `Hand ${stack} back to docker compose on ${host}?`));
  if (answer === false) refuse(DECLINED);
  if (answer === undefined && data.some(isPooled))
    refuse(
      "Nothing was changed. To give up the standby and the points, repeat the command with --yes",
    );
  const containers = [...tagsOf(target, existing), ...stoppedContainersOf(stack, storage)];
  return handBack(context, held, { ...target, containers, freesProxy });
}

function describe(data: ProjectData, { stack, nodeId, host }: Target): readonly string[] {
  const { name, path, origin, home } = data;
  const result = origin || path || "a plain volume";
  const loss = isPooled(data) ? ", without its standby and its points" : "";
  const isFilled = origin + path === "" && isPathName(stack, name);
  return [
    mustChange(data, nodeId) &&
      `${dataText(data)} on ${home.hostname} becomes ${result} on ${host}${loss}.`,
    isFilled &&
      `WARNING: volume ${name} stands for a directory of another machine, and Compose will not mount it. "skein volume export ${name}" saves its files`,
  ].filter((line) => line !== false);
}

async function externalWarnings(
  { client }: CommandContext,
  { stack, project, host }: Target,
): Promise<readonly string[]> {
  const local = project ? await missingExternalNetworks(client, stack, project.model) : [];
  return [...(project?.model.networks ?? [])].flatMap(([key, network]) => {
    const name = scopedName(stack, key, network);
    return isExternal(network) && !["host", "bridge", "none", ...local].includes(name)
      ? `WARNING: Compose cannot use the overlay ${name}. Before you start it, run "skein network rm ${name}", and on ${host} "docker network create ${name}"`
      : [];
  });
}

/** Returns the tags to give the services' present images on the host, so that Compose starts the same versions. */
function tagsOf(
  { stack, project }: Scope,
  existing: readonly Service[],
): readonly ComposeContainer[] {
  return existing.flatMap((service) => {
    const { Name: name = "", Labels: labels = {} } = service.Spec;
    const tags = namesOf(stack, composeNameOf(stack, service), labels[IMAGE_LABEL] ?? "", project);
    return isJobService(service)
      ? []
      : tags
          .filter((tag) => !hasDigest(tag))
          .map((imageName) => makeComposeContainer({ service: name, imageName }));
  });
}

/** Compose 1 names a built image with an underscore. */
function namesOf(
  stack: string,
  key: string,
  deployed: string,
  project: Project | undefined,
): readonly string[] {
  if (!isStoredImage(deployed)) return [deployed];
  const usual = defaultImageName(stack, key);
  const image = project?.model.services.get(key)?.image ?? usual;
  return image === usual ? [usual, `${stack}_${key}`.toLowerCase()] : [image];
}

/** Returns a stopped container for each replica with anonymous volumes. Compose takes the volumes over from it. */
function stoppedContainersOf(
  stack: string,
  { specs, data }: ProjectStorage,
): readonly ComposeContainer[] {
  const containers = new Map<string, ComposeContainer>();
  for (const [key, spec] of specs) {
    const sources = [...(spec ? sourcesOf(stack, key, spec) : [])];
    for (const [path, source] of sources.filter(([, { kind }]) => kind === "anonymous")) {
      for (const { name: volume } of data) {
        if (templateOf(volume) !== templateOf(source.name)) continue;
        const number = /\.([1-9]\d{0,5})$/.exec(volume)?.[1] ?? "1";
        const name = `${stack}-${key}-${number}`;
        const labels = { [COMPOSE_LABELS.service]: key, [COMPOSE_LABELS.number]: number };
        const volumes = { ...containers.get(name)?.volumes, [path]: volume };
        containers.set(name, makeComposeContainer({ name, labels, volumes }));
      }
    }
  }
  return [...containers.values()];
}
