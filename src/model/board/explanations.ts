// Explains sites, projects, nodes and volumes from the board's facts, which need no leader.

import { listNames } from "../../base/text.ts";
import { instantText } from "../time.ts";
import type { BoardVolume } from "./details.ts";
import type { BoardNode, BoardService, BoardSite, Overview, Problem } from "./messages.ts";
import {
  adviceLines,
  affects,
  allProblems,
  isAboutProject,
  separateNotices,
} from "./problem-text.ts";
import { siteStateText } from "./site-state.ts";
import { nodeRoleOf, nodeStateOf } from "./state.ts";
import { ageText, bytesText, counted, serviceHeadline } from "./text.ts";
import type { TimelineEntry } from "./timeline.ts";

export const SUBJECT_KINDS = ["site", "project", "node", "volume"] as const;
const MAX_ENTRIES = 3;

export interface BoardFacts extends Overview {
  readonly volumes: readonly BoardVolume[];
  readonly timeline: readonly TimelineEntry[];
}

export interface Subject {
  readonly Kind: (typeof SUBJECT_KINDS)[number];
  readonly ID: string;
  readonly Name: string;
  readonly Sentences: readonly string[];
}

/** Explains everything that has this name. A site may be given as a URL. */
export function explainNamed(facts: BoardFacts, input: string): readonly Subject[] {
  const { summary, nodes, services = [], volumes } = facts;
  const lost = summary.managers.some(({ isLeader }) => isLeader)
    ? []
    : [`${summary.headline}. ${summary.detail}`, ...summary.problems.slice(0, 1).flatMap(linesOf)];
  const subject = (
    Kind: Subject["Kind"],
    Name: string,
    lines: readonly string[],
    ID = Name,
  ): Subject => ({
    Kind,
    ID,
    Name,
    Sentences: [...lost, ...lines].filter((line) => line !== ""),
  });
  const own = services.filter(({ project }) => project === input);
  return [
    ...sitesAt(summary.sites ?? [], input).map((each) =>
      subject("site", each.name, explainSite(facts, each)),
    ),
    ...(own.length > 0 ? [subject("project", input, explainProject(facts, input, own))] : []),
    ...nodes
      .filter(({ id, name }) => name === input || id === input)
      .map((each) => subject("node", each.name, explainNode(facts, each), each.id)),
    ...volumes
      .filter(({ name, path }) => name === input || (path !== "" && path === input))
      .map((each) => subject("volume", each.name, explainVolume(facts, each))),
  ];
}

/** Returns all routes of a host name, or the one that serves a path. */
function sitesAt(sites: readonly BoardSite[], input: string): readonly BoardSite[] {
  const address = `${input.toLowerCase().replace(/^https?:\/\/|\/?([?#].*)?$/g, "")}/`;
  const keyOf = ({ name }: BoardSite): string => `${name.toLowerCase()}/`;
  const below = sites.filter((site) => keyOf(site).startsWith(address));
  if (below.length > 0) return below;
  return [address.replace(/^[^.]*/, "*"), address]
    .flatMap((each) => sites.filter((site) => each.startsWith(keyOf(site))))
    .slice(-1);
}

function siteText(site: BoardSite): string {
  const { name, state, detail } = site;
  return `${state === "unknown" ? "The state of " : ""}${name} is ${siteStateText(site)}. ${detail}`.trimEnd();
}

function explainSite(facts: BoardFacts, site: BoardSite): readonly string[] {
  const services = site.serviceIds.flatMap(
    (id) => facts.services?.find((each) => each.id === id) ?? [],
  );
  const [own, ...needed] = services.map(({ name }) => name);
  return [
    siteText(site),
    own
      ? `It leads to ${own}${needed.length > 0 ? `, which needs ${listNames(needed)}` : ""}.`
      : "",
    ...services.map((each) => `${serviceHeadline(each)}.`),
    ...problemsOf(facts, services).flatMap(linesOf),
    ...pastOf(facts, [site.name, ...site.serviceIds]),
  ];
}

function explainProject(
  facts: BoardFacts,
  name: string,
  services: readonly BoardService[],
): readonly string[] {
  const ids = services.map(({ id }) => id);
  const { sites = [] } = facts.summary;
  return [
    ...sites.filter(({ serviceIds: [id = ""] }) => ids.includes(id)).map(siteText),
    ...services.map((each) => serviceText(facts, each)),
    ...facts.volumes
      .filter((volume) => services.some((each) => volume.services.includes(each.name)))
      .map(volumeText),
    ...problemsOf(facts, services).flatMap(linesOf),
    ...pastOf(facts, [name, ...ids]),
  ];
}

function explainNode(facts: BoardFacts, node: BoardNode): readonly string[] {
  const { summary, volumes } = facts;
  const { id, name, running, memory, reservedMemory } = node;
  const role = nodeRoleOf(summary, node);
  const data = volumes.flatMap((each) => (each.homeId === id ? each.name : []));
  return [
    `${name} is ${nodeStateOf(summary, node)}. It is ${role === "leader" ? "the" : "a"} ${role}.`,
    running > 0
      ? `It has ${counted(running, "task")}, with ${bytesText(reservedMemory)} of its ${bytesText(memory)} reserved.`
      : "It runs no task.",
    data.length > 0 ? `It has the data of ${listNames(data)}.` : "",
    ...(summary.outages ?? []).flatMap((each) =>
      each.nodeId === id ? `${each.cause} ${each.outlook}` : [],
    ),
    ...summary.problems.filter(({ nodeIds }) => nodeIds?.includes(id)).flatMap(linesOf),
    ...pastOf(facts, [id]),
  ];
}

function explainVolume(facts: BoardFacts, volume: BoardVolume): readonly string[] {
  const users = (facts.services ?? []).filter(({ name }) => volume.services.includes(name));
  const own = [...facts.summary.problems, ...separateNotices(facts.summary)].filter((problem) =>
    [problem, ...(problem.consequences ?? [])].some(({ key }) => key.split("/")[1] === volume.name),
  );
  return [
    volumeText(volume),
    `History: ${volume.history || "none"}.`,
    `It is mounted by ${listNames(volume.services) || "no service"}.`,
    ...users.map((each) => serviceText(facts, each)),
    ...[...new Set([...own, ...problemsOf(facts, users)])].flatMap(linesOf),
    ...pastOf(facts, [volume.name]),
  ];
}

function serviceText({ summary }: BoardFacts, service: BoardService): string {
  const outage = summary.outages?.find(({ serviceId }) => serviceId === service.id);
  return `${serviceHeadline(service)}.${outage ? ` ${outage.outlook}` : ""}`;
}

function volumeText({ name, bytes, home, standby, backup }: BoardVolume): string {
  const size = bytes === undefined ? "" : ` (${bytesText(bytes)})`;
  return `Home of ${name}${size}: ${home}. Standby: ${standby}. Last backup: ${backup}.`;
}

function problemsOf(
  { summary }: BoardFacts,
  services: readonly BoardService[],
): readonly Problem[] {
  return allProblems(summary).filter((problem) =>
    services.some(
      ({ id, project = "" }) => affects(problem, id) || isAboutProject(problem, project),
    ),
  );
}

function linesOf(problem: Problem): readonly string[] {
  return [`${problem.title}. ${problem.detail}`, ...adviceLines(problem, "  ")];
}

function pastOf({ timeline }: BoardFacts, keys: readonly string[]): readonly string[] {
  return timeline
    .filter(({ subjects, sites }) => [...subjects, ...sites].some((key) => keys.includes(key)))
    .slice(0, MAX_ENTRIES)
    .map(({ startMs, endMs = startMs, title }) => {
      const length = endMs > startMs ? `, for ${ageText(endMs - startMs)}` : "";
      return `${instantText(startMs)}${length}: ${title}.`;
    });
}
