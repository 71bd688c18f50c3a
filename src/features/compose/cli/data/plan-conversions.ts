import { OperationalError } from "../../../../base/errors.ts";
import { listNames } from "../../../../base/text.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { formatBytes } from "../../../../cli/format/quantity.ts";
import { escapeForTerminal, writeLines } from "../../../../cli/format/terminal-text.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  type Conversion,
  type TaskSpec,
} from "../../../../model/generated/types.ts";
import type { Directory } from "../../../../model/labels/schema/volume-types.ts";
import { takesTasks } from "../../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { directoriesOf } from "../../../../model/task/directories.ts";
import { directoryNameOf, originsOf } from "../../../../model/task/origins.ts";
import { convertVolume } from "../../../volumes/cli/volume-client.ts";
import { convertedVolumeOf, enclosureProblem } from "../../core/cover/converted-data.ts";
import type { PathCluster } from "../../core/up/host-path.ts";
import { parseRecords } from "../../core/up/path-records.ts";
import { requireCutovers } from "../rollout/watch-cutover.ts";
import type { HeldProject } from "../project/held-project.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import type { EffectList } from "../project/effect-list.ts";

interface Source extends Directory {
  readonly nodeId: string;
}

/** `name` is that of the directory, or of the volume to put back. */
export interface PlannedConversion extends Source {
  readonly isBack: boolean;
  readonly host: string;
  /** True if the command runs on that host. */
  readonly isHere: boolean;
  readonly found: Conversion;
  /** Set if the volume has left the host of its path, which works. */
  readonly origin?: { readonly id: string; readonly host: string };
}

export interface ConversionScope {
  readonly held: HeldProject;
  /** The specs that the command deploys. */
  readonly specs: readonly TaskSpec[];
  /** The services that it replaces or removes. */
  readonly stoppable: readonly Service[];
  /** The cluster with the directories that the command creates. */
  readonly planned?: PathCluster | undefined;
  readonly checks?: ReadonlyMap<string, Conversion>;
}

export async function checkConversion(
  { client }: CommandContext,
  { name, path, nodeId: node }: Source,
  { nodes }: PathCluster,
): Promise<Conversion> {
  if (nodes.some((each) => each.role === NodeRole.MANAGER && !hasFeature(each, FEATURES.origins)))
    throw new OperationalError(
      "failedPrecondition",
      `all managers need ${FEATURES.origins.requirement}: run "skein upgrade"`,
    );
  return convertVolume(client, name, { node, path, check: true });
}

/** Finds the data that is not in the form in which the specs mount it, and says what will happen to it. */
export async function planConversions(
  context: CommandContext,
  scope: ConversionScope,
): Promise<readonly PlannedConversion[]> {
  const { held, specs, stoppable, checks } = scope;
  const mounted = new Map(
    specs
      .flatMap((spec) => [...directoriesOf(spec), ...originsOf(spec)])
      .map((each) => [each.name, each]),
  );
  if (mounted.size === 0 || (await context.client.isDeployer())) return [];
  const cluster = await readPathCluster(context.client);
  const problem = enclosureProblem(mounted, parseRecords(held.record?.paths ?? {}), cluster);
  if (problem !== undefined) refuse(problem);
  const planned: PlannedConversion[] = [];
  for (const source of [...mounted.values()].flatMap(
    (each) => sourceFor(each, cluster, scope.planned) ?? [],
  )) {
    const found = checks?.get(source.name) ?? (await checkConversion(context, source, cluster));
    const user = found.services.find((name) => !stoppable.some(({ Spec }) => Spec.Name === name));
    if (user !== undefined)
      refuse(
        `the data of ${source.path} must move, but ${user} uses it too: include that service in "skein up", or remove it`,
      );
    planned.push(withHosts(context, { source, found }, cluster, held));
  }
  if (planned.length > 0) await requireCutovers(context);
  writeLines(context.stderr, planned.flatMap(describe));
  return planned;
}

/** Warns if a volume cannot return to the host of its path. */
function withHosts(
  context: CommandContext,
  { source, found }: { readonly source: Source; readonly found: Conversion },
  cluster: PathCluster,
  held: HeldProject,
): PlannedConversion {
  const originId = parseRecords(held.record?.paths ?? {}).find(
    ({ name }) => name === source.name,
  )?.nodeId;
  const [node, origin] = [source.nodeId, originId].map((id) =>
    cluster.nodes.find((each) => each.id === id),
  );
  const isUsable =
    origin &&
    origin !== node &&
    // That copy has the writes that a failover lost, and a move would overwrite it.
    cluster.data.get(source.name)?.supersededIds?.includes(origin.id) !== true &&
    takesTasks(origin) &&
    origin.spec.availability === NodeSpec_Availability.ACTIVE;
  if (origin && origin !== node && !isUsable) {
    const host = displayName(origin);
    const text = `${host} is unavailable or has a superseded copy, so ${source.path} stays a broken link there. Later, run "skein volume move ${directoryNameOf(source.name) ?? source.name} ${host}"`;
    context.stderr.write(`WARNING: ${escapeForTerminal(context.stderr, text)}\n`);
  }
  return {
    ...source,
    found,
    isHere: cluster.isOnNode && source.nodeId === cluster.ownId,
    isBack: source.name === found.volume,
    host: node ? displayName(node) : source.nodeId,
    ...(isUsable &&
      found.step !== "done" && { origin: { id: origin.id, host: displayName(origin) } }),
  };
}

function sourceFor(
  { name, path }: Directory,
  cluster: PathCluster,
  planned = cluster,
): Source | undefined {
  const directory = directoryNameOf(name);
  const volume = convertedVolumeOf(directory ?? name, cluster);
  const { hasHome, isSurvivor, nodeIds: [holderId] = [] } = cluster.data.get(volume ?? "") ?? {};
  if (directory === undefined)
    return volume === undefined ? undefined : { name: volume, path, nodeId: holderId ?? "" };
  if (hasHome === true || isSurvivor === true) return undefined;
  const home = planned.data.get(directory);
  const nodeId =
    holderId ??
    home?.nodeIds[0] ??
    refuse(`neither volume ${name} nor ${path} has a home: run "skein up"`);
  return { name: directory, path: home?.directory ?? path, nodeId };
}

function describe({
  path,
  host,
  origin,
  isBack,
  found: { step, volume, totalBytes },
}: PlannedConversion): string | readonly string[] {
  const size = formatBytes(totalBytes);
  if (step === "done")
    return `${path} on ${host} has its data ${isBack ? "again" : `in volume ${volume}`}.`;
  if (isBack)
    return `${path} on ${origin?.host ?? host} gets its data back (${size}), while its services are stopped. Volume ${volume} is then deleted, with its history.`;
  if (step === "missing")
    return `${path} on ${host} is new. Its data will be in volume ${volume}, and the path only a broken link.`;
  return [
    `${path} on ${host} (${size}) moves into volume ${volume}. Its services stop to finish the copy.`,
    "  The original is kept. The path becomes a broken link, so that nothing starts on outdated files.",
  ];
}

/** A new path has nothing to take away. */
export function listConversions(
  { stderr }: CommandContext,
  planned: readonly PlannedConversion[],
  effects: EffectList,
): void {
  const possible = planned.filter(({ found }) => found.step === "possible");
  const returned = possible.flatMap(({ isBack, path }) => (isBack ? path : []));
  const moved = possible.flatMap(({ isBack, path }) => (isBack ? [] : path));
  if (returned.length > 0)
    effects.add({
      cost: "history",
      text: `deletes the points of ${listNames(returned)}`,
      question: "Return the data, and delete its history?",
    });
  if (moved.length === 0) return;
  stderr.write(
    "Programs on the host lose access to these files. If containers only read a path, add :ro to its mount instead.\n",
  );
  effects.add({
    cost: "an interruption",
    text: `stops the services that use ${listNames(moved)}`,
    question: "Move the data?",
    refusal: "Nothing was changed. To move the data, repeat the command with --yes",
  });
}
