import { satisfiesAll } from "../../../model/constraint.ts";
import {
  makeAnnotations,
  makeEngineDescription,
  makeNode,
  makeNodeDescription,
  makeNodeSpec,
  makeNodeStatus,
  makePlatform,
  NodeRole,
} from "../../../model/generated/types.ts";
import { homeOf, listVolumes } from "../../../volumes/cli/volume-client.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import {
  constraintsOf,
  volumeGroups,
  withConstraint,
  type VolumeGroup,
} from "../../core/up/volume-groups.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import type { Volume, VolumeCopy } from "../../../volumes/cli/volume-types.ts";
import type { Project } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";

/** Constrains services that share a local volume to one node. Elsewhere they would get an empty copy. */
export async function colocateVolumeUsers(
  { client, stdout }: CommandContext,
  project: Project,
): Promise<Project> {
  const { name: stack, model } = project;
  if (model.volumes.size === 0) return project;
  const volumes = await listVolumes(client);
  const local = volumes.filter(({ Copies: copies }) => copies.length > 0).map(({ Name }) => Name);
  const groups = volumeGroups(stack, model, new Set(local));
  if (groups.length === 0) return project;
  const nodes = await client.get<Node[]>("/nodes");
  const existing = await listStackObjects<Service>(client, "services", stack);
  const ownId = (await client.get<Info>("/info")).Swarm?.NodeID;
  const services = new Map(model.services);
  for (const group of groups) {
    const constraints = group.services.flatMap((key) => constraintsOf(services.get(key)));
    const allowed = nodes.filter((node) => meets(node, constraints));
    const usable = allowed.filter(isUsable);
    const node =
      nodeWithData(group, volumes, nodes, allowed) ??
      usable.find(({ ID: id }) => isConstrainedTo(id, stack, group, existing)) ??
      usable.find(({ ID: id }) => id === ownId) ??
      usable[0] ??
      refuse(`${describe(group)}, but no active node meets all their constraints: ${OPT_OUT}`);
    stdout.write(`${describe(group)}: keeping them on ${node.Description.Hostname ?? node.ID}\n`);
    for (const [key, service] of services) {
      if (group.services.includes(key)) services.set(key, withConstraint(service, pin(node.ID)));
    }
  }
  return { ...project, model: { ...model, services } };
}

const OPT_OUT =
  "change the constraints, or give a service its own copy with x-skein: { volumes: any }";

function pin(nodeId: string): string {
  return `node.id==${nodeId}`;
}

function describe({ services, volumes }: VolumeGroup): string {
  const users = services.length > 1 ? services.join(", ") : `The replicas of ${services.join("")}`;
  return `${users} share volume${volumes.length > 1 ? "s" : ""} ${volumes.join(", ")}`;
}

/** Returns undefined if none of the volumes exists yet. */
function nodeWithData(
  group: VolumeGroup,
  volumes: readonly Volume[],
  nodes: readonly Node[],
  allowed: readonly Node[],
): Node | undefined {
  const copies = volumes
    .filter(({ Name: name }) => group.volumes.includes(name))
    .flatMap((volume) => currentCopies(volume).map((copy) => ({ ...copy, name: volume.Name })));
  const [first] = copies;
  if (first === undefined) return undefined;
  const where = copies.map(({ name, Hostname: host }) => `${name} is on ${host}`).join(", ");
  const problem = `${describe(group)}, but ${where}`;
  if (copies.some(({ NodeID: id }) => id !== first.NodeID)) {
    refuse(`${problem}: bring them to one node with skein volume choose or skein volume move`);
  }
  if (!nodes.some(({ ID: id }) => id === first.NodeID)) {
    refuse(`${problem}, which was removed: run skein volume choose or skein volume forget`);
  }
  return (
    allowed.find(({ ID: id }) => id === first.NodeID) ??
    refuse(`${problem}, which does not meet all their constraints: ${OPT_OUT}`)
  );
}

function currentCopies(volume: Volume): readonly VolumeCopy[] {
  const home = homeOf(volume);
  return home ? [home] : volume.Copies.filter(({ Role: role }) => role === "other");
}

/** True if an earlier deployment chose this node, which may not have reported the volumes. */
function isConstrainedTo(
  nodeId: string,
  stack: string,
  { services }: VolumeGroup,
  existing: readonly Service[],
): boolean {
  return existing.some(
    ({ Spec: spec }) =>
      services.some((key) => spec.Name === `${stack}_${key}`) &&
      spec.TaskTemplate.Placement?.Constraints?.includes(pin(nodeId)) === true,
  );
}

function isUsable({ Spec: spec, Status: status }: Node): boolean {
  return status.State === "ready" && spec.Availability === "active";
}

function meets(node: Node, constraints: readonly string[]): boolean {
  const { ID: id, Spec: spec, Description: description, Status: status } = node;
  const { OS: os = "", Architecture: architecture = "" } = description.Platform ?? {};
  const stored = makeNode({
    id,
    role: spec.Role === "manager" ? NodeRole.MANAGER : NodeRole.WORKER,
    spec: makeNodeSpec({ annotations: makeAnnotations({ labels: spec.Labels ?? {} }) }),
    status: makeNodeStatus({ addr: status.Addr ?? "" }),
    description: makeNodeDescription({
      hostname: description.Hostname ?? "",
      platform: makePlatform({ os, architecture }),
      engine: makeEngineDescription({ labels: description.Engine?.Labels ?? {} }),
    }),
  });
  return satisfiesAll(stored, constraints);
}
