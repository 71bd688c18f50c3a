import { groupBy } from "../../../../base/object/group-by.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import type { TaskSpec } from "../../../../model/generated/types.ts";
import { isBetween, withoutDeclined, withoutDeleted } from "../../core/up/copy-records.ts";
import { planCopies, type DataCopy, type PlannedCopy } from "../../core/up/data-copies.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import {
  type SourceChange,
  changeText,
  sourceChanges,
  sourcesOf,
  sourceText,
  type DataSource,
} from "../../core/up/source-changes.ts";
import type { Services } from "../../core/up/order.ts";
import { copySteps } from "./copy-steps.ts";
import { type DataStep, requireCutovers } from "../rollout/watch-cutover.ts";
import type { Project } from "../files/read-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { formerSpecs, warnOfUnknownSpecs } from "../project/former-specs.ts";
import { wantedSpecs } from "../project/changed-sources.ts";
import { checkCopy, type CheckInput, type CopyCheck } from "./check-copy.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import type { PathPlan } from "./plan-paths.ts";
import { composeNameOf, isJobService } from "../project/project-services.ts";
import { isPathName } from "../../../../model/task/origins.ts";

const COPY_LATER =
  'deploy the former mount with "skein up --no-copy-data", and then the new one with "skein up --copy-data"';

/** A part of `UpOptions`. */
export interface CopyOptions {
  readonly copyData?: boolean | undefined;
  readonly yes?: boolean;
  readonly plan?: boolean;
  readonly noRecreate?: boolean;
  readonly services: readonly string[];
  readonly runInstead?: unknown;
  readonly timeout: number | undefined;
}

export interface CopyScope {
  readonly held: HeldProject;
  readonly project: Project;
  readonly paths: PathPlan;
  readonly existing: readonly Service[];
  readonly deployed: Services;
  /** The services whose anonymous volumes start empty on purpose. */
  readonly renewing: ReadonlySet<string>;
}

/** Reports each path whose source changes, and asks about its data. The result lists the copies. */
export async function offerCarryOver(
  context: CommandContext,
  scope: CopyScope,
  options: CopyOptions,
): Promise<() => Promise<readonly DataStep[]>> {
  const { held, project, paths } = scope;
  const stack = project.name;
  const wanted = wantedSpecs(context, project);
  const changes = await findChanges(context, scope, wanted, options);
  if (changes.length === 0) {
    if (options.copyData === true)
      say(
        context,
        `No mount changes its source, so --copy-data copies nothing. For an earlier change, ${COPY_LATER}`,
      );
    return () => Promise.resolve([]);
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
  const copies: DataCopy[] = [];
  const declined: DataCopy[] = [];
  const pairOf = ({ from, to }: PlannedCopy): string =>
    [from, to].map((each) => each && sourceText(each)).join("\0");
  for (const group of groupBy(planned, pairOf).values()) {
    for (const change of group) say(context, `${changeText(change)}.`);
    const change = group.find(({ copy }) => copy.ok) ?? group[0];
    const choice =
      change &&
      (await choose(context, stack, change, { ...options, cluster, recorded, stoppable }));
    if (change?.copy.ok && choice !== "copied")
      (choice === "copy" ? copies : declined).push(change.copy.value);
  }
  if (copies.length > 0) await requireCutovers(context);
  return async () => {
    await held.update({ copies: withoutDeclined(recorded, declined, cluster.data) });
    return copySteps(copies, { held, stack, stoppable });
  };
}

/** Returns the existing services that the deployment gives their new specs. */
export function replacedServices(
  { project, existing, deployed }: CopyScope,
  options: CopyOptions,
): readonly Service[] {
  return existing.filter((each) => {
    const key = composeNameOf(project.name, each);
    // `compose run` does not deploy the service that it names.
    const isKept =
      options.noRecreate === true ||
      (options.runInstead !== undefined && options.services.includes(key));
    return deployed.has(key) && !isKept;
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

async function choose(
  context: CommandContext,
  stack: string,
  { from, to, copy }: PlannedCopy,
  input: CopyOptions & CheckInput,
): Promise<"copy" | "copied" | "leave"> {
  const { copyData, yes, plan, recorded } = input;
  const behind = `WARNING: the data stays behind in ${sourceText(from)}`;
  if (copyData === false || !to) {
    say(context, behind);
    return "leave";
  }
  const { state, text }: CopyCheck = copy.ok
    ? await checkCopy(context, copy.value, input)
    : { state: "impossible", text: copy.error };
  if (state === "copied") {
    say(context, "The data has been copied already.");
    return "copied";
  }
  const asks = context.ask !== undefined && copyData === undefined && yes !== true && plan !== true;
  const isResumed =
    copy.ok && recorded.some((each) => isBetween(each, copy.value) && each.fingerprint === "");
  // A new name alone often asks for a fresh start, as with one volume per branch or database version.
  const isMeant = copyData ?? (isResumed || kindInFile(stack, from) !== kindInFile(stack, to));
  if (state === "possible") {
    const terms = `(${text})? Its services stop for that time, and the original stays.`;
    if (
      asks
        ? await confirm(context, escapeForTerminal(context.stderr, `Copy the data ${terms}`))
        : isMeant
    ) {
      if (plan === true) say(context, `Would stop its services and copy the data (${text}).`);
      return "copy";
    }
    const advice =
      plan === true
        ? 'To copy it, run "skein up --copy-data"'
        : `To copy it afterwards, ${COPY_LATER}`;
    say(context, `${behind}, and ${sourceText(to)} starts empty. ${advice}`);
  } else say(context, `${behind}. It cannot be copied, because ${text}`);
  const needsConsent =
    copyData === true || isResumed || state === "outdated" || (state === "blocked" && isMeant);
  if (asks ? (await confirm(context, "Continue without that data?")) !== true : needsConsent)
    refuse('Nothing was changed. To continue without that data, run "skein up --no-copy-data"');
  return "leave";
}

/** From another machine, a directory of the files becomes a volume. */
function kindInFile(stack: string, { kind, name, mount }: DataSource): DataSource["kind"] {
  return mount.volumeOptions?.nocopy === true && isPathName(stack, name) ? "directory" : kind;
}

function say({ stderr }: CommandContext, line: string): void {
  stderr.write(`${escapeForTerminal(stderr, line)}\n`);
}
