import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { TaskSpec } from "../../../../model/generated/types.ts";
import { withoutDeleted } from "../../core/up/copy-records.ts";
import { planCopies, type PlannedCopy } from "../../core/up/data-copies.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import {
  type SourceChange,
  changeText,
  sourceChanges,
  sourcesOf,
  sourceText,
} from "../../core/up/source-changes.ts";
import type { Services } from "../../core/up/order.ts";
import type { CarryOver } from "./copy-steps.ts";
import type { Project } from "../files/read-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { formerSpecs, warnOfUnknownSpecs } from "../project/former-specs.ts";
import { wantedSpecs } from "../project/changed-sources.ts";
import { checkCopy } from "./check-copy.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import type { PathPlan } from "./plan-paths.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { type CopyFlags, COPY_LATER, chooseCopy, LEFT_DATA } from "../../core/up/carry-over.ts";
import type { ConsentFlags, EffectList } from "../project/effect-list.ts";
import { itemAt } from "../../../../base/assert.ts";
import type { ScopeFlags } from "../../core/up/select-services.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

export type CopyOptions = CopyFlags & ConsentFlags & ScopeFlags;

export interface CopyScope {
  readonly held: HeldProject;
  readonly project: Project;
  readonly paths: PathPlan;
  readonly existing: readonly Service[];
  readonly deployed: Services;
  readonly renewing: ReadonlySet<string>;
}

/** Reports each path whose source changes, and decides about its data. Returns undefined without one. */
export async function offerCarryOver(
  context: CommandContext,
  scope: CopyScope,
  options: CopyOptions,
  effects: EffectList,
): Promise<CarryOver | undefined> {
  const { held, project, paths } = scope;
  const { copyData, yes, plan } = options;
  const stack = project.name;
  const wanted = wantedSpecs(context, project);
  const changes = await findChanges(context, scope, wanted, options);
  if (changes.length === 0) {
    const text = `No mount changes its source, so --copy-data copies nothing. For an earlier change, ${COPY_LATER}`;
    if (copyData === true) writeLines(context.stderr, [text]);
    return undefined;
  }
  const { cluster = await readPathCluster(context.client), filled = new Set<string>() } = paths;
  const mounted = new Map(
    [...wanted].map(([key, spec]) => [
      key,
      [...sourcesOf(stack, key, spec).values()].map(({ name }) => name),
    ]),
  );
  const recorded = withoutDeleted(held.record?.copies ?? [], cluster.data);
  const planned = planCopies(changes, { model: project.model, cluster, filled, mounted, recorded });
  const stoppable = replacedServices(scope, options).filter((each) => !isJobService(each));
  const input = { cluster, recorded, stoppable };
  const asks = context.ask !== undefined && copyData === undefined && !yes && !plan;
  const copies: CarryOver["copies"][number][] = [];
  const pairOf = ({ from, to }: PlannedCopy): string =>
    [from, to].map((each) => each && sourceText(each)).join("\0");
  for (const group of Map.groupBy(planned, pairOf).values()) {
    const heads = group.map((each) => `${changeText(each)}.`);
    // A question comes later, and must follow its subject.
    if (!asks) writeLines(context.stderr, heads.splice(0));
    const change = group.find(({ copy }) => copy.ok) ?? itemAt(group, 0);
    const check =
      copyData !== false && change.to ? await checkCopy(context, change.copy, input) : undefined;
    const choice = chooseCopy(stack, change, check, { ...options, asks, recorded });
    const lines = [...heads, ...choice.lines];
    const question = choice.question && effects.ask({ ...choice.question, lines });
    if (!question) writeLines(context.stderr, lines);
    if (choice.action === "refuse") refuse(LEFT_DATA);
    if (change.copy.ok && choice.action !== "copied")
      copies.push({ ...change.copy.value, isWanted: choice.action === "copy", question });
  }
  return { ...input, copies };
}

/** Returns the existing services that the deployment gives their new specs. */
export function replacedServices(
  { project, existing, deployed }: CopyScope,
  { noRecreate, run }: CopyOptions,
): readonly Service[] {
  return existing.filter((each) => {
    const key = composeNameOf(project.name, each);
    return deployed.has(key) && !noRecreate && key !== run;
  });
}

async function findChanges(
  context: CommandContext,
  { held, project: { name: stack }, existing, deployed, renewing }: CopyScope,
  wanted: ReadonlyMap<string, TaskSpec>,
  { noRecreate }: CopyOptions,
): Promise<readonly SourceChange[]> {
  const kept = noRecreate ? existing.map((each) => composeNameOf(stack, each)) : [];
  // A step has the mounts of its service, and only its position as a name.
  const keys = [...deployed.keys()].filter((key) => ownerOf(key) === key && !kept.includes(key));
  const former = await formerSpecs(context, stack, keys, { existing, held });
  const withData = [...wanted].flatMap(([key, spec]) =>
    keys.includes(key) && sourcesOf(stack, key, spec).size > 0 ? key : [],
  );
  if (existing.length === 0) warnOfUnknownSpecs(context, held, withData);
  return keys
    .flatMap((key) => {
      const before = former.get(key);
      const after = wanted.get(key);
      return before && after ? sourceChanges(stack, key, before, after) : [];
    })
    .filter(({ key, to }) => to?.kind !== "anonymous" || !renewing.has(key));
}
