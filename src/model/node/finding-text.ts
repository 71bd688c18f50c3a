// The sentences for a node's symptoms and their repairs. Every view takes them from here.
// Nodes write the subjects and details, so no command contains one, except for a valid name of a container.

import { listNames } from "../../base/text.ts";
import type { Step } from "../board/messages.ts";
import { ageText } from "../board/text.ts";
import type { Finding, Verdict } from "./findings.ts";
import { SYMPTOMS, type Symptom, type SymptomKind } from "./symptoms.ts";

interface Wording {
  /** Follows the node's name. */
  readonly cause: (subject: string, peers: string, detail: string) => string;
  readonly repair: string;
  /** For the sick host. */
  readonly command?: string | ((detail: string) => string);
}

const KERNEL_LOG = "dmesg --level err,crit,warn";
const REPAIR_DISK = {
  repair:
    "Repair the disk, then reboot. If it is beyond repair, switch the host off, which lets you replace it. Look for the kernel's reason.",
  command: KERNEL_LOG,
};
const RESUME_DISK = {
  repair:
    "Reconnect the disk, or end the snapshot that has frozen it. Look for the kernel's reason.",
  command: KERNEL_LOG,
};
const CONTAINER_NAME = /^[a-zA-Z0-9][\w.-]*$/;
const TEST_PATH = 'Test it with "skein network check".';

const WORDINGS: Readonly<Record<SymptomKind, Wording>> = {
  diskHangs: { cause: (path) => `has a disk that hangs: ${path}`, ...RESUME_DISK },
  diskReadOnly: { cause: (path) => `has a read-only disk: ${path}`, ...REPAIR_DISK },
  diskErrors: { cause: (path) => `has a disk that fails writes: ${path}`, ...REPAIR_DISK },
  diskNoInodes: {
    cause: (path) => `has a disk without free inodes: ${path}`,
    repair: "Delete files from it, such as unused images.",
    command: "docker system df",
  },
  poolHangs: { cause: (name) => `has a disk that hangs: the pool of ${name}`, ...RESUME_DISK },
  poolFails: {
    cause: (name) => `has a disk that fails writes: the pool of ${name}`,
    ...REPAIR_DISK,
  },
  diskFull: {
    cause: (path) => `has a full disk: ${path}`,
    repair: "Free space.",
    command: "docker system df",
  },
  engineHangs: {
    cause: () => "gets no answer from its Docker Engine",
    repair: "Restart the engine, which also restarts its containers unless it has live-restore.",
    command: "systemctl restart docker",
  },
  runtimeHangs: {
    cause: () => "gets no answer from containerd, which Docker needs to start and stop containers",
    repair: "Restart containerd, or Docker if containerd has no unit of its own.",
    command: "systemctl restart containerd",
  },
  noForwarding: {
    cause: () => "does not forward packets to containers",
    repair: "Turn IP forwarding on, and correct /etc/sysctl.d.",
    command: "sysctl -w net.ipv4.ip_forward=1",
  },
  rulesFail: {
    cause: () => "cannot change its network rules",
    repair: "Check its network tools and kernel modules.",
    command: "skein doctor",
  },
  cannotFork: {
    cause: () => "cannot start processes",
    repair: "Find the container with the most processes, and give its service a pids_limit.",
    command: "docker stats --no-stream",
  },
  outOfMemory: {
    cause: (name) =>
      `ran out of memory${name === "" ? "" : `: the largest measured user was ${name}`}`,
    repair: "Give the service that grows a memory limit, or add memory.",
    command: "docker stats --no-stream",
  },
  twin: {
    cause: (service, _, container) =>
      `runs a second copy of ${service} outside Skein: container ${container}`,
    repair:
      'Disable what has started it, probably a boot unit or cron job with "docker compose up". Then stop it.',
    command: (container) => {
      const name = CONTAINER_NAME.test(container) ? container : "CONTAINER";
      return `docker update --restart no ${name} && docker stop ${name}`;
    },
  },
  pathBlocked: {
    cause: (port, peers) => `cannot reach ${peers} on ${port}`,
    repair: `Open that port between the hosts, in their firewalls and the provider's. ${TEST_PATH}`,
  },
  pathSmall: {
    cause: (port, peers) => `loses full-size packets to ${peers} on ${port}`,
    repair: `Lower the MTU of the hosts' interfaces to that of the path between them. ${TEST_PATH}`,
  },
  pathLossy: {
    cause: (port, peers) => `loses many packets to ${peers} on ${port}`,
    repair: "Check its link for errors and overload, or ask the provider.",
    command: "ip -s link",
  },
  cutOff: {
    cause: () => "still answers other nodes, but does not reach the managers",
    repair:
      "It is running: open the managers' port (TCP 2377 by default) between the hosts, or look for another cause.",
    command: "journalctl -u skeind --since -15min",
  },
  flaps: {
    cause: () => "keeps losing its connection to the leader",
    repair: "Check its link, power and load.",
    command: "journalctl -u skeind --since -15min",
  },
  startsFail: {
    cause: (name) =>
      `fails to start tasks${name === "" ? "" : ` of ${name}`} that start elsewhere or have run before`,
    repair: "Check its engine, and its access to the registry.",
    command: "journalctl -u docker --since -15min",
  },
};

const OUTLOOKS: Readonly<Record<Verdict, string>> = {
  unfit: "It is unfit, so visitors and new tasks go to other nodes",
  minor: "It keeps its tasks",
  unconfirmed: "The reports single out no host, so nothing is moved",
  reportOnly: 'Nothing is moved until "skein swarm update --sick-hosts heal"',
  anotherUnfit:
    "Nothing is moved, because another node is already unfit. Drain that node to give this one its turn",
  noFitNode: "Nothing is moved, because too few nodes are healthy",
};

/** These replace the verdict's outlook. */
const DANGERS: Partial<Record<SymptomKind, string>> = {
  cutOff: "Its tasks may still take requests, and a failover or restore would lose their writes",
  twin: "Both write the same files, which can destroy them",
};

/** Returns the name of a node by its id. */
type NameOf = (nodeId: string) => string;

/** Formats "h3 cannot reach h1 and h2 on UDP 4789". */
export function causeText(name: string, symptom: Symptom, nameOf: NameOf = String): string {
  const names = (symptom.peerIds ?? []).map((id) => nameOf(id)).sort();
  const peers = names.length === 2 ? names.join(" and ") : listNames(names);
  return `${name} ${WORDINGS[symptom.kind].cause(symptom.subject, peers || "other nodes", symptom.detail)}`;
}

export function repairStep(
  name: string,
  { kind, detail = "" }: Pick<Symptom, "kind"> & Partial<Symptom>,
): Step {
  const { repair, command: given } = WORDINGS[kind];
  const command = typeof given === "function" ? given(detail) : given;
  return command === undefined ? { text: repair } : { text: `${repair} On ${name}:`, command };
}

export interface FindingText {
  /** The main cause, without a full stop. */
  readonly title: string;
  /** Errors, further causes, and Skein's reaction. */
  readonly detail: string;
  /** Absent once the fault has ended. */
  readonly repair?: Step;
}

export function describeFinding(
  name: string,
  finding: Finding,
  nameOf: NameOf,
  nowMs: number,
): FindingText {
  const { symptoms, verdict, returnsAtMs } = finding;
  const [first] = symptoms;
  const [title = name, ...rest] = symptoms.flatMap((each) => [
    causeText(name, each, nameOf),
    ...(each.detail === "" || each.kind === "twin" ? [] : [`It reports: ${each.detail}`]),
  ]);
  if (returnsAtMs !== undefined || !first) {
    const wait = ageText(Math.max(0, (returnsAtMs ?? 0) - nowMs));
    return {
      title: `${name} is recovering`,
      detail: `It gets visitors and new tasks again in ${wait}, unless this recurs: ${title}.`,
    };
  }
  const moves = verdict === "unfit" && symptoms.some(({ kind }) => SYMPTOMS[kind].harmsTasks);
  const reaction = DANGERS[first.kind] ?? OUTLOOKS[verdict];
  const outlook = reaction + (moves ? ", and so do its tasks if they can" : "");
  return { title, detail: `${[...rest, outlook].join(". ")}.`, repair: repairStep(name, first) };
}

export function stepSentence({ text, command }: Step): string {
  return command ? `${text} "${command}"` : text;
}

/** For views that print one paragraph. */
export function findingParagraph({ title, detail, repair }: FindingText): string {
  return `${title}. ${detail}${repair ? ` ${stepSentence(repair)}` : ""}`;
}

/** Names a failed check for `info` and `doctor`, which need no leader. */
export function ownWarning(symptoms: readonly Symptom[]): string | undefined {
  const failed = symptoms.find(({ kind }) => SYMPTOMS[kind].source === "check");
  return (
    failed && `${causeText("this node", failed)}. ${stepSentence(repairStep("this host", failed))}`
  );
}
