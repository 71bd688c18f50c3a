import { ignoreNotFound } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { isExternal, type ComposeNetwork } from "../../core/fields/read-resources.ts";
import { keyAt } from "../../core/fields/read.ts";
import { scopedName } from "../../core/model.ts";
import { Report } from "../../core/report.ts";
import type { Labels } from "../../../../cli/engine-api/common.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { printFindings } from "../files/read-files.ts";
import type { Project } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { mountsAny } from "../../core/project/volume-names.ts";
import { BRIDGE_NAME } from "../../core/project/networks.ts";
import { listNames } from "../../../../base/text.ts";
import { containersOn, projectOf } from "./network-members.ts";

/** Labels that the files do not set. */
const ADDED_LABEL = /^(?:com\.docker|(?:io\.)?skein)\./;

interface StoredNetwork extends NetworkResource {
  readonly Attachable?: boolean;
  readonly Options?: Labels | null;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string }[] | null };
}

/** Rejects networks and external volumes that would not be what the files ask for. */
export async function checkExisting(
  context: CommandContext,
  project: Project,
  selected: ReadonlySet<string>,
): Promise<void> {
  const { client } = context;
  const report = new Report();
  await checkNetworks(client, project, selected, report);
  await checkExternalVolumes(client, project, selected, report);
  printFindings(context, report);
}

async function checkNetworks(
  client: EngineClient,
  { name: stack, model }: Project,
  selected: ReadonlySet<string>,
  report: Report,
): Promise<void> {
  const existing = await client.get<StoredNetwork[]>("/networks");
  for (const [key, network] of model.networks) {
    const name = scopedName(stack, key, network);
    const namesakes = existing.filter(({ Name }) => Name === name);
    const stored = namesakes.find(({ Scope: scope }) => scope === "swarm");
    const changed = stored && !isExternal(network) ? changedKey(network, stored) : undefined;
    if (changed !== undefined) {
      const message = `differs from the existing network ${name}, which cannot change: run skein down first`;
      report.error(keyAt(network, changed), `networks.${key}.${changed}`, message);
    }
    for (const field of stored && !isExternal(network) ? ignoredKeys(network, stored) : []) {
      const message = `is not applied, because the existing network ${name} cannot change: to apply it, run skein down first`;
      report.warn(keyAt(network, field), `networks.${key}.${field}`, message);
    }
    if (!stored && isExternal(network) && name !== "bridge" && namesakes[0]?.Driver === "bridge") {
      const remedy = (await client.isDeployer())
        ? "an admin must run the project's first skein up"
        : `replace it with docker network rm ${name} and skein network create -d overlay --attachable ${name}`;
      const message = `network ${name} is a bridge on this node only: ${remedy}`;
      report.error(network.at, `networks.${key}`, message);
    }
    const isUsed = [...selected].some((each) => model.services.get(each)?.networks?.has(key));
    const isReplaced = isUsed && !stored && !isExternal(network) && namesakes.length > 0;
    const problem = isReplaced ? await neighbourProblem(client, stack, name) : undefined;
    if (problem !== undefined) report.error(network.at, `networks.${key}`, problem);
    for (const text of isUsed && !stored ? await subnetProblems(client, network, namesakes) : [])
      report.error(keyAt(network, "ipam"), `networks.${key}.ipam`, text);
  }
}

/**
 * Reports subnets that are in use on a node: fixed addresses often lie in a range of Docker's
 * bridges. Ignores the `replaced` networks.
 */
async function subnetProblems(
  client: EngineClient,
  { reserved, ipam }: ComposeNetwork,
  replaced: readonly StoredNetwork[],
): Promise<readonly string[]> {
  const subnets = (ipam?.config ?? []).flatMap(({ subnet }) => subnet ?? []).join();
  if (!reserved || subnets === "") return [];
  const ignore = replaced
    .map(({ Id, Options }) => Options?.[BRIDGE_NAME] ?? `br-${Id.slice(0, 12)}`)
    .join();
  // Older managers lack this route. They refuse fixed addresses when the services are deployed.
  const conflicts = await client
    .get<Labels>("/swarm/check-subnets", { subnets, ignore })
    .catch(ignoreNotFound);
  return Object.entries(conflicts ?? {}).map(
    ([node, reason]) =>
      `on ${node}, ${reason}: if that is an unused network in its docker network ls, remove it. Otherwise choose another subnet, and addresses in it`,
  );
}

/**
 * Reports containers of others on a bridge that an overlay replaces. Its removal would fail, after
 * an adoption has stopped the site.
 */
async function neighbourProblem(
  client: EngineClient,
  stack: string,
  network: string,
): Promise<string | undefined> {
  const names = (await containersOn(client, network))
    .filter((each) => projectOf(each) !== stack)
    .map(({ Names: [name = ""] }) => name.replace(/^\//, ""));
  if (names.length === 0) return undefined;
  return (
    `network ${network} cannot become an overlay, because it also connects ${listNames(names.sort())}: ` +
    `to keep the bridge, declare it as { name: ${network}, external: true }. Otherwise run docker network disconnect ${network} CONTAINER`
  );
}

/** The stored network has more options and subnets than were requested, so only the requested ones count. */
function changedKey(network: ComposeNetwork, stored: StoredNetwork): string | undefined {
  const {
    internal = false,
    enable_ipv6: hasIpv6 = stored.EnableIPv6,
    driver_opts: options = [],
    ipam,
  } = network;
  if (internal !== stored.Internal) return "internal";
  if (hasIpv6 !== stored.EnableIPv6) return "enable_ipv6";
  if ([...options].some(([option, value]) => stored.Options?.[option] !== value))
    return "driver_opts";
  // IPv6 subnets have several spellings.
  const subnets = (ipam?.config ?? []).flatMap(({ subnet = "" }) =>
    subnet.includes(".") ? subnet : [],
  );
  const isStored = (subnet: string): boolean =>
    stored.IPAM?.Config?.some(({ Subnet }) => Subnet === subnet) === true;
  return subnets.every(isStored) ? undefined : "ipam";
}

/** Returns the changed keys that do not affect the services, and so do not justify stopping them. */
function ignoredKeys(network: ComposeNetwork, stored: StoredNetwork): readonly string[] {
  const { labels = new Map<string, string>(), attachable = stored.Attachable } = network;
  const hasOtherLabels =
    [...labels].some(([key, value]) => key !== STACK_LABEL && stored.Labels?.[key] !== value) ||
    Object.keys(stored.Labels ?? {}).some((key) => !labels.has(key) && !ADDED_LABEL.test(key));
  return [
    hasOtherLabels ? "labels" : [],
    attachable === stored.Attachable ? [] : "attachable",
  ].flat();
}

/** An engine would create a missing volume, and the service would start without its data. */
async function checkExternalVolumes(
  client: EngineClient,
  { name: stack, model }: Project,
  selected: ReadonlySet<string>,
  report: Report,
): Promise<void> {
  const uses = [...selected].flatMap((key) => model.services.get(key)?.volumes ?? []);
  const externals = [...model.volumes].filter(
    ([key, volume]) => isExternal(volume) && uses.some(({ source }) => source === key),
  );
  if (externals.length === 0) return;
  const listed = await listVolumes(client);
  const services = await listStackObjects<Service>(client, "services", stack);
  for (const [key, volume] of externals) {
    const name = scopedName(stack, key, volume);
    if (name.includes("{{") || listed.some((each) => each.name === name)) continue;
    if (services.some((service) => mountsAny(service, new Set([name])))) continue;
    // The list omits volumes with a driver or options.
    if (await client.isDeployer()) continue;
    if (await client.get<object>(`/volumes/${encodeURIComponent(name)}`).catch(ignoreNotFound))
      continue;
    const message = `external volume ${name} does not exist: check its name, or create it with docker volume create`;
    report.error(volume.at, `volumes.${key}`, message);
  }
}
