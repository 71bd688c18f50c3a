import { isNodeLocal } from "../../../manager/allocator/attachments.ts";
import { counted } from "../../../model/board/text.ts";
import {
  NodeSpec_Availability,
  RaftMemberStatus_Reachability,
  type Node,
  type Task,
} from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { featuresNeededBy } from "../../../model/node/feature-use.ts";
import { FEATURES } from "../../../model/node/features.ts";
import { hasHoldLabel, releasedSpec } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { nameOf, type ClusterFacts } from "./facts.ts";
import { refuse, warn, type Finding } from "./findings.ts";
import { serviceNameOf, type Workload } from "./impact.ts";

/** 20.10 is the first release after 19.03. Development builds have no number and pass. */
const OLDEST_ENGINE = 20;

/** Checks that the node can stop its tasks and start them again. */
export function nodeChecks(facts: ClusterFacts, workload: Workload): readonly Finding[] {
  const { node, tasks, attachments } = workload;
  const storedIds = new Set([...facts.secrets.map(({ id }) => id), ...facts.configIds]);
  const isActive = releasedSpec(node.spec).availability === NodeSpec_Availability.ACTIVE;
  return [
    ...refuse(isDown(node), "The node is down", 'Start it, or remove it with "docker node rm".'),
    ...refuse(node.role !== node.spec.desiredRole, "Its role is changing", "Wait for that to end."),
    ...refuse(
      tasks.flatMap((task) => removedFilesOf(task, storedIds)),
      "Tasks with an older spec could not start again, because their secrets or configs were removed",
      "Finish or roll back the update of their service.",
    ),
    ...refuse(
      attachments.length > 0 && !isActive,
      "Its standalone containers could not rejoin their networks, because the node is not active",
      'Run "docker node update --availability active", or disconnect them.',
    ),
  ];
}

function removedFilesOf(task: Task, storedIds: ReadonlySet<string>): readonly string[] {
  const { secrets = [], configs = [] } = task.spec.container ?? {};
  return [
    ...secrets.flatMap(({ secretId, secretName }) => (storedIds.has(secretId) ? [] : secretName)),
    ...configs.flatMap(({ configId, configName }) => (storedIds.has(configId) ? [] : configName)),
  ].map((name) => `${name} of ${serviceNameOf(task)}`);
}

export function takeoverNodeChecks({
  node: { description },
  attachments,
}: Workload): readonly Finding[] {
  const attached = attachments.flatMap(({ networks }) => networks.map(({ network }) => network));
  const os = description?.platform?.os ?? "linux";
  const version = description?.engine?.engineVersion ?? "";
  return [
    ...refuse(
      os !== "linux",
      `Skein does not run on ${os}`,
      "Leave this host with Docker as a worker, and switch the others one by one.",
    ),
    ...refuse(
      Number.parseInt(version, 10) < OLDEST_ENGINE,
      `Docker Engine ${version} is too old`,
      "Upgrade it to 20.10 or newer.",
    ),
    ...warn(
      attached.filter(isNodeLocal).map(nameOf),
      "Standalone containers lose these networks permanently, because they are not overlays",
      "Run the containers as services, or on a network without --scope swarm.",
    ),
  ];
}

/** The scheduler would keep these tasks off a Docker Engine. Stored images are refused for all hosts. */
export function handbackNodeChecks({ tasks }: Workload): readonly Finding[] {
  const names = tasks.flatMap((task) =>
    featuresNeededBy(task)
      .filter((feature) => !feature.inDockerEngine && feature !== FEATURES.imageStore)
      .map(({ title }) => `${serviceNameOf(task)} (${title})`),
  );
  const text = "These services could not start again, because Docker lacks what they use";
  return refuse(names, text, "Remove those settings, or move the services to another host.");
}

export function otherHoldChecks({ nodes }: ClusterFacts, node: Node): readonly Finding[] {
  return refuse(
    nodes.filter((other) => other.id !== node.id && hasHoldLabel(other)).map(displayName),
    "The switch of another host has not finished",
    'Run the command there again, or undo it there with "skein handback".',
  );
}

export interface Quorum {
  /** What the switch requires of the other managers. */
  readonly text: string;
  readonly findings: readonly Finding[];
}

/** While a manager switches, the Raft group consists of `others`, and of the pilot if it runs. */
export function quorumWithout(others: readonly Node[], hasPilot: boolean): Quorum {
  const { UNREACHABLE } = RaftMemberStatus_Reachability;
  const lost = others.filter(({ managerStatus }) => managerStatus?.reachability === UNREACHABLE);
  const size = others.length + Number(hasPilot);
  const needed = Math.floor(size / 2) + 1;
  const members = [
    ...(others.length > 0 ? [counted(others.length, "other manager")] : []),
    ...(hasPilot ? ["the pilot"] : []),
  ].join(" and ");
  const names = lost.map(displayName);
  const fix = "Start them, or demote them.";
  return {
    text: needed === size ? `needs ${members}` : `needs ${needed} of ${members}`,
    findings:
      size - lost.length < needed
        ? refuse(names, "The swarm would lose its quorum, because managers are unreachable", fix)
        : warn(names, "Managers are unreachable", fix),
  };
}
