// No post has a task's output, which may contain secrets.

import { listNames, shortened } from "../../base/text.ts";
import type { BoardSite, Problem } from "../../model/board/messages.ts";
import { adviceLines } from "../../model/board/problem-text.ts";
import { ageText } from "../../model/board/text.ts";
import type { Notice } from "../board/notices.ts";
import { isPastEvent, siteIn } from "./chat-topics.ts";

/** Discord refuses more than 2,000 characters. */
export const MAX_TEXT_LENGTH = 1900;

export interface Post {
  readonly text: string;
  readonly cluster: string;
  readonly key: string;
  readonly state: "open" | "ended" | "test";
  readonly title: string;
  readonly detail: string;
}

export function makePost(
  cluster: string,
  state: Post["state"],
  { key, title, detail }: Pick<Problem, "key" | "title" | "detail">,
  steps: readonly string[] = [],
): Post {
  const text = slackText([`${cluster}: ${title}. ${detail}`, ...steps]);
  return { text, cluster, key, state, title, detail };
}

/** For a receiver that is no chat. */
export function problemPost(cluster: string, { problem, lastedMs }: Notice): Post {
  if (lastedMs !== undefined)
    return endPost(cluster, problem.key, `Ended: ${problem.title}`, lastedMs);
  const { command, consequences, procedures } = problem;
  const fields = { command, consequences, procedures };
  return { ...makePost(cluster, "open", problem, adviceLines(problem, "")), ...fields };
}

/** Its detail includes the steps. Returns undefined if the notice needs no message. */
export function chatPost(
  cluster: string,
  { problem, others, lastedMs, isReminder }: Notice,
  sites: readonly BoardSite[],
): Post | undefined {
  const { key } = problem;
  const all = [problem, ...others];
  const names = all.flatMap((each) => siteIn(each.key) ?? []);
  const subject = sitesTitle(names, sites);
  if (lastedMs !== undefined) {
    if (isPastEvent(key)) return undefined;
    return endPost(cluster, key, subject || `Ended: ${problem.title}`, lastedMs);
  }
  const parts = all.flatMap((each) => [each.detail, adviceLines(each, "").join("\n")]);
  const detail = shortened([...new Set(parts)].filter(Boolean).join("\n"), MAX_TEXT_LENGTH);
  const title = `${isReminder ? "Still open: " : ""}${subject || problem.title}`;
  return makePost(cluster, "open", { key, title, detail });
}

function endPost(cluster: string, key: string, title: string, lastedMs: number): Post {
  const detail = `${siteIn(key) ? "The outage" : "It"} lasted ${ageText(lastedMs)}.`;
  return makePost(cluster, "ended", { key, title, detail });
}

/** An outage also ends when its site is stopped or removed, so this names the present state. */
function sitesTitle(names: readonly string[], sites: readonly BoardSite[]): string {
  const stateOf = (name: string): string => {
    const state = sites.find((site) => site.name === name)?.state ?? "removed";
    if (["failing", "starting", "stopped", "removed"].includes(state)) return state;
    return state === "working" ? "working again" : "running again";
  };
  return [...Map.groupBy(names, stateOf)]
    .map(([state, alike]) => `${listNames(alike)} ${alike.length > 1 ? "are" : "is"} ${state}`)
    .join(", and ");
}

function slackText(lines: readonly string[]): string {
  const text = lines.filter(Boolean).join("\n");
  // Chats read angle brackets as mentions and links.
  const escaped = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  // Discord and Mattermost notify everybody for these words, which a task's error could contain.
  const quiet = escaped.replace(/@(?=everyone|here|channel\b|all\b)/g, "@ ");
  return shortened(quiet, MAX_TEXT_LENGTH);
}
