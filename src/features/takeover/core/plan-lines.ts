import { counted } from "../../../model/board/text.ts";
import type { Finding } from "./findings.ts";
import type { HostPlan, Plan } from "./plan.ts";
import { listNames } from "../../../base/text.ts";

/** Longer lists end with the number of the others. */
const MAX_NAMES = 50;
const WIDTH = 100;
const LABEL_WIDTH = 14;

const WORDS = {
  takeover: { title: "Takeover", from: "Docker", to: "Skein" },
  handback: { title: "Hand-back", from: "Skein", to: "Docker" },
};

/** Formats a plan: each host, the findings for the whole swarm, and the verdict. */
export function planLines(plan: Plan): readonly string[] {
  const { direction, hosts, findings } = plan;
  const { title, from, to } = WORDS[direction];
  if (hosts.length === 0) return [`Nothing is left to switch from ${from} to ${to}.`];
  const order = hosts.length > 1 ? ", one at a time in this order" : "";
  const sections = [
    [`${title}: ${counted(hosts.length, "host")} from ${from} to ${to}${order}.`],
    ...hosts.map(hostLines),
    findings.length > 0 ? ["The whole swarm", ...findingLines(findings)] : [],
    [
      ...uninspectedLines(plan),
      verdictOf([...findings, ...hosts.flatMap((host) => host.findings)]),
    ],
  ];
  return sections.flatMap((lines, at) => (at > 0 && lines.length > 0 ? ["", ...lines] : lines));
}

export function earlyPlanLines(findings: readonly Finding[]): readonly string[] {
  return [
    'No Skein manager answers yet, so this worker checks only itself. "skein takeover --plan" on a manager shows the rest.',
    ...findingLines(findings),
    verdictOf(findings),
  ];
}

function hostLines(host: HostPlan): readonly string[] {
  const { hostname, role, address, restarts, containers, moves, networks, quorum } = host;
  const all = [...restarts, ...containers.map((name) => `container ${name}`)];
  return [
    `${hostname} (${address === "" ? role : `${role}, ${address}`})`,
    ...row(
      "unfinished",
      host.isUnfinished ? "an earlier run stopped here; this one continues" : "",
    ),
    ...row("restarts", all.length > 0 ? listed(all) : "nothing"),
    ...row("moves first", listed(moves, "one replica of ", ", if another host has room")),
    ...row("down", host.down.length > 0 ? listed(host.down) : "no service"),
    ...row("ports closed", listed(host.ports, "", ", on this host only")),
    ...row("reconnects", listed(networks, "standalone containers on ")),
    ...row("quorum", quorum),
    ...findingLines(host.findings),
  ];
}

function findingLines(findings: readonly Finding[]): readonly string[] {
  return findings
    .toSorted((left, right) => Number(isRefusal(right)) - Number(isRefusal(left)))
    .flatMap((finding) => [
      ...row(
        isRefusal(finding) ? "REFUSED" : "warning",
        `${finding.text}${listed(finding.names, ": ")}.`,
      ),
      ...row("", finding.fix),
    ]);
}

function uninspectedLines({ direction, hosts }: Plan): readonly string[] {
  if (hosts.every(({ isInspected }) => isInspected)) return [];
  return [
    "Only a host itself knows its standalone containers, its busy ports and the volumes of its images.",
    `To see those too, run "skein ${direction} host --plan" on it.`,
  ];
}

function verdictOf(findings: readonly Finding[]): string {
  if (findings.some(isRefusal))
    return `Not possible yet: ${counted(findings.filter(isRefusal).length, "refusal")} above.`;
  const warned = findings.length > 0 ? `, with ${counted(findings.length, "warning")}` : "";
  return `Possible${warned}.`;
}

function isRefusal({ level }: Finding): boolean {
  return level === "refusal";
}

function listed(names: readonly string[], before = "", after = ""): string {
  return names.length === 0 ? "" : before + listNames(names, MAX_NAMES) + after;
}

/** Breaks `text` between words, except in a quoted command. Returns no line for an empty text. */
function row(label: string, text: string): readonly string[] {
  const lines: string[] = [];
  for (const [word] of text.matchAll(/(?:"[^"]*"|\S)+/g)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < WIDTH)
      lines.splice(-1, 1, `${last} ${word}`);
    else lines.push(`  ${(last === undefined ? label : "").padEnd(LABEL_WIDTH)}${word}`);
  }
  return lines;
}
