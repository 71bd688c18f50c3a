import { listNames } from "../../../../base/text.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { NetworkResource } from "../../../../cli/engine-api/network.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import type { Info } from "../../../../cli/engine-api/system.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { checkGateSupport } from "../../../../cli/spec/feature-support.ts";
import { hostBridgeOf, type HostBridge } from "../../../../model/host-bridge.ts";
import { STACK_LABEL, clusterNameOf } from "../../../../model/labels/stack-labels.ts";
import { GATES } from "../../../../model/node/feature-gate.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { scopedName } from "../../core/model.ts";
import { Report } from "../../core/report.ts";
import { findHiddenName, membersOf, withBridges } from "../../core/up/bridges.ts";
import { printFindings } from "../files/read-files.ts";
import type { Project } from "../files/read-project.ts";
import { ownNodeIdOf } from "../project/own-host.ts";
import { containersOn, foreignContainers, foreignServices } from "./network-members.ts";

/** Returns the project with its external networks that are host bridges. Checks the services in `deployed`. */
export async function joinBridges(
  context: CommandContext,
  project: Project,
  deployed: readonly string[],
): Promise<Project> {
  const { client } = context;
  const { name: stack, model } = project;
  const [bridges, report] = [new Map<string, HostBridge>(), new Report()];
  const warnings: string[] = [];
  for (const [key, network] of model.networks) {
    const name = scopedName(stack, key, network);
    const bridge = isExternal(network) ? await findBridge(client, stack, name) : undefined;
    if (!bridge) continue;
    bridges.set(key, bridge);
    const users = deployed.filter((each) => model.services.get(each)?.networks?.has(key));
    if (users.length === 0) continue;
    const node = (await client.get<Node[]>("/nodes")).find(({ ID }) => ID === bridge.nodeId);
    const problem = node
      ? await hiddenNameProblem(client, project, bridge)
      : `the node of the bridge ${bridge.name} has left the cluster: replace the network with a route, or run skein down first`;
    if (problem !== undefined) report.error(network.at, `networks.${key}`, problem);
    warnings.push(
      `WARNING: network ${bridge.name} is a bridge on ${node?.Description.Hostname}, ` +
        `so ${listNames(users.sort())} cannot fail over until a route replaces that network`,
    );
  }
  printFindings(context, report);
  writeLines(context.stderr, warnings);
  return bridges.size > 0 ? { ...project, model: withBridges(project, bridges) } : project;
}

/** Prefers the bridge that the stack has recorded, because the next command may go to another manager. */
async function findBridge(
  client: EngineClient,
  stack: string,
  name: string,
): Promise<HostBridge | undefined> {
  const networks = await client.get<NetworkResource[]>("/networks");
  const recorded = networks
    .filter(({ Labels }) => Labels?.[STACK_LABEL] === stack)
    .flatMap(({ Labels }) => hostBridgeOf(Labels ?? {}) ?? [])
    .find((each) => clusterNameOf(each.name) === name);
  if (recorded) return recorded;
  const namesakes = networks.filter(({ Name }) => clusterNameOf(Name) === name);
  const [local] = namesakes;
  const isBridge = namesakes.every(({ Scope, Driver }) => Scope === "local" && Driver === "bridge");
  if (!local || !isBridge || name === "bridge") return undefined;
  // An overlay can replace an unused bridge, and keeps no service on one node.
  if ((await containersOn(client, local.Name, { all: true })).length === 0) return undefined;
  await checkGateSupport(client, [GATES.hostBridges]);
  return { name: local.Name, nodeId: ownNodeIdOf(client, await client.get<Info>("/info")) };
}

async function hiddenNameProblem(
  client: EngineClient,
  project: Project,
  bridge: HostBridge,
): Promise<string | undefined> {
  const { name: stack } = project;
  const isOwnHost = ownNodeIdOf(client, await client.get<Info>("/info")) === bridge.nodeId;
  const found = findHiddenName(stack, clusterNameOf(bridge.name), [
    ...membersOf(project),
    ...(await foreignServices(client, stack, await client.get<NetworkResource[]>("/networks"))),
    ...(isOwnHost ? await foreignContainers(client, stack, bridge.name) : []),
  ]);
  if (!found) return undefined;
  const { name, client: caller, hidden, rival } = found;
  return (
    `${caller.title} would reach ${rival.title} instead of ${hidden.title}, because both have the name ${name}: ` +
    `take ${rival.title} off the network ${bridge.name}, or rename one of them`
  );
}
