import type { BoardSite, Problem, Procedure, Summary } from "./messages.ts";

/** Further consequences are only counted. */
export const MAX_CONSEQUENCES = 6;

/** True if the problem or one of its consequences is about the service. */
export function affects(problem: Problem, serviceId: string): boolean {
  return [problem, ...(problem.consequences ?? [])].some((each) => each.serviceId === serviceId);
}

/** Includes those of previews, for the views of a single site, project or service. */
export function allProblems({ problems, notices = [] }: Summary): readonly Problem[] {
  return [...problems, ...notices.filter(({ isPreview }) => isPreview)];
}

/** Returns the sites that count as an outage. */
export function failingSites({ sites = [] }: Pick<Summary, "sites">): readonly BoardSite[] {
  return sites.filter(({ state, isPreview }) => state === "failing" && !isPreview);
}

/** Omits the notices that a problem already shows as its consequences. */
export function separateNotices({ problems, notices = [] }: Summary): readonly Problem[] {
  const shown = problems.flatMap(({ consequences = [] }) => consequences.map(({ key }) => key));
  return notices.filter(({ key }) => !shown.includes(key));
}

/** True for an unfinished command of the project. */
export function isAboutProject({ key }: Pick<Problem, "key">, project: string): boolean {
  return key === `rollback/${project}` || key === `deployment/${project}`;
}

/** Returns the lines below a problem's detail, for a terminal or a chat. Commands follow `indent`. */
export function adviceLines(problem: Problem, indent: string): readonly string[] {
  const { consequences = [], procedures, advice, command } = problem;
  const rest = consequences.length - MAX_CONSEQUENCES;
  const lines = [
    ...consequences.slice(0, MAX_CONSEQUENCES).map(({ title, detail }) => `- ${title}. ${detail}`),
    rest > 0 ? `- and ${rest} more` : undefined,
    ...(procedures?.flatMap((each) => procedureLines(each, indent)) ?? [
      advice,
      command && indent + command,
    ]),
  ];
  return lines.flatMap((line) => line ?? []);
}

function procedureLines({ condition, steps }: Procedure, indent: string): readonly string[] {
  return [
    `${condition}:`,
    ...steps.flatMap(({ text, command }, at) => [
      `${steps.length > 1 ? `${at + 1}. ` : ""}${text}`,
      ...(command === undefined ? [] : [indent + command]),
    ]),
  ];
}
