import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import { stackProblem } from "../../../../api/json/stack-check-json.ts";
import { reasonOf } from "../../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { registryAuthHeader } from "../../../../cli/spec/registry-auth.ts";
import { isAlreadyRewound } from "../../core/up/cutover-rules.ts";
import { rollBackPaths } from "../data/roll-back-paths.ts";
import { moveData } from "../rollout/move-data.ts";
import { keepGrace } from "../stack/default-grace.ts";
import { isSameSpec } from "../stack/same-spec.ts";
import { keepAutoscaledCount, keepTasks } from "../stack/service-change.ts";
import { networkNames } from "../stack/stack-networks.ts";
import { checkReturningWriters } from "../project/check-other-stacks.ts";
import { isJobService } from "../../core/project/project-services.ts";
import { reportRelease } from "../rollout/report-routes.ts";
import { StackObserver } from "../project/stack-observer.ts";
import { warnOfFormerSources } from "../project/changed-sources.ts";
import { restoredPins } from "../../core/up/release-rules.ts";
import type {
  ProjectData,
  ProjectImage,
  ProjectState,
  Release,
  ReleaseContents,
} from "../../../../model/generated/types.ts";
import { serviceKeyOf } from "../../../../model/labels/stack-labels.ts";
import { planProject, projectChanges, type WantedService } from "../project/plan-project.ts";
import { plannedService } from "../project/plan-stack.ts";
import { showPlan } from "../../../../cli/plan/show-plan.ts";
import { chooseRelease } from "./choose-release.ts";
import { keepProtections } from "./keep-protections.ts";
import { isStopped } from "../project/stopped-spec.ts";
import {
  withRelease,
  removeFirst,
  rollOutRest,
  type Deployment,
} from "../rollout/deploy-release.ts";
import { listNewPasswords } from "../project/changed-values.ts";
import { EffectList } from "../project/effect-list.ts";
import type { Effect } from "../../core/up/effects.ts";
import type { HeldProject } from "../project/held-project.ts";
import { readRelease } from "../project/project-client.ts";
import { sentFilesNote } from "../../core/up/path-records.ts";
import { inheritedServices, inOrder, isScript } from "../rollout/release-services.ts";
import { reviewRelease } from "./review-release.ts";
import { hasTrigger } from "../../../../model/task/service-mode.ts";
import { checkRewind, withRewind, rewindNotes, earlyNotes, rewindData } from "./rewind-data.ts";
import { ask } from "../stack/ask.ts";
import { conversionSteps } from "../data/conversion-steps.ts";
import type { PlannedConversion } from "../data/plan-conversions.ts";

export interface RollbackOptions {
  readonly name: string;
  readonly to: number | undefined;
  readonly plan: boolean;
  readonly withData?: boolean;
  readonly yes?: boolean;
  readonly withRegistryAuth: boolean;
  /** In nanoseconds. */
  readonly timeout: number | undefined;
}

interface CompareOptions extends RollbackOptions, Pick<Release, "inherited"> {
  readonly kinds: ProjectState["kinds"] | undefined;
  readonly trust: HeldProject["trust"];
}

interface Comparison {
  readonly wanted: readonly WantedService[];
  readonly removed: readonly Service[];
  /** Jobs and finished scripts: an old migration must not run on a newer schema. */
  readonly skipped: readonly string[];
  /** Says which protections stay, although the release lacked them. */
  readonly keptNotes: readonly string[];
}

const REWIND: Effect = {
  cost: "data",
  text: "gives up the writes since the point",
  question: "Give up these writes?",
  refusal: "Give up these writes? To confirm, add --yes",
};

const REWOUND =
  'The data is already rewound, and keeps the writes since then. To give those up too, use "skein volume restore --at".';

/** Returns a project's services to the specs of a release. Reads no file. */
export async function rollBack(
  context: CommandContext,
  held: HeldProject,
  options: RollbackOptions,
): Promise<void> {
  const { client, stdout } = context;
  const { name, timeout, withData = false } = options;
  const observer = new StackObserver(client, name);
  const observed = await observer.all();
  const chosen = await chooseRelease(client, held, observed, options);
  const { number: restored, commit, inherited } = chosen;
  const contents = await readRelease(client, name, restored);
  const { dependencies } = contents;
  checkComplete(context, restored, contents);
  await reviewRelease(context, held, { ...options, chosen, contents, observed });
  const known = { ...options, inherited, kinds: held.record?.kinds, trust: held.trust };
  const { wanted, removed, skipped, keptNotes } = await compare(context, contents, observed, known);
  const plan = planProject(wanted, held.record, observed);
  const changes = projectChanges(plan);
  const Stack = { RemovedServiceIDs: removed.map(({ ID: id }) => id) };
  await checkChanges(context, { ...Stack, Services: changes.map(({ spec }) => spec) });
  await ask(
    context,
    await checkReturningWriters(context, name, wanted, { ...options, record: held.record }),
  );
  warnOfFormerSources(context, name, wanted);
  const effects = await effectsOf(context, options, wanted);
  const conversions = await rollBackPaths(context, held, { plan, wanted }, { ...options, effects });
  const release = { commit, restored, inherited: inheritedServices(name, plan, inherited) };
  const deployment = { ...release, dependencies, observer, plan, removed, timeout, withData };
  const rewinds = withData && !isAlreadyRewound(held.releases, restored);
  const data = rewinds ? await checkRewind(context, name, restored) : undefined;
  const files = sentFilesNote(contents.specs, held.record?.paths);
  const notes = data
    ? [
        ...rewindNotes(data, deployment, context.clock.wallMs()),
        ...earlyNotes(chosen, held.releases),
      ]
    : [withData ? REWOUND : plainNote(context, chosen, skipped, files)];
  notes.push(...keptNotes);
  if (!options.plan) stdout.write(`${notes.join("\n")}\n`);
  if (data) effects.add(REWIND);
  await ask(context, effects.close());
  if (options.plan) {
    // With dependencies, the leader would predict a stop at each canary.
    const Services = changes.map((each) => plannedService({ ...each, dependsOn: [] }));
    return showPlan(context, { Stack, Services }, { notes });
  }
  await applyRollback(context, held, deployment, {
    data,
    conversions,
    images: imagesAfter(held, contents, wanted),
  });
  await reportRelease(context, name, plan.steps, data !== undefined);
}

interface DataChanges {
  /** Set for a rewind. */
  readonly data: ProjectData | undefined;
  readonly conversions: readonly PlannedConversion[];
  readonly images: readonly ProjectImage[];
}

async function applyRollback(
  context: CommandContext,
  held: HeldProject,
  untimed: Omit<Deployment, "deadlineMs">,
  { data, conversions, images }: DataChanges,
): Promise<void> {
  const moves = await conversionSteps(context, conversions, held);
  const planned = {
    ...untimed,
    deadlineMs: context.clock.monotonicMs() + (untimed.timeout ?? Infinity) / 1e6,
  };
  const deployment = data ? withRewind(planned, data) : planned;
  await withRelease(context, held, deployment, async () => {
    const rest = data
      ? await rewindData(context, held, deployment, { data, images })
      : await moveData(context, deployment, moves);
    const late = await removeFirst(context, held, rest);
    await held.update({ images });
    return rollOutRest(context, held, rest, late);
  });
}

function plainNote(
  { program }: CommandContext,
  { number, point }: Release,
  skipped: readonly string[],
  files: string,
): string {
  const jobs = skipped.length > 0 ? ` Not run again: ${skipped.join(", ")}.` : "";
  const offer = point ? ` '${program} rollback --data' also returns the data.` : "";
  return `A rollback to release ${number} undoes no migration: data stays as it is.${jobs}${files}${offer}`;
}

function checkComplete(
  { program }: CommandContext,
  number: number,
  { missing }: ReleaseContents,
): void {
  if (missing.length === 0) return;
  refuse(
    `release ${number} needs what was removed: ${missing.join(", ")}. ` +
      `Run '${program} up' with its files, or choose another release`,
  );
}

async function effectsOf(
  context: CommandContext,
  options: RollbackOptions,
  wanted: readonly WantedService[],
): Promise<EffectList> {
  const effects = new EffectList(context, options);
  const next = new Map(
    wanted.map(({ key, change: { spec } }) => [
      key,
      { labels: spec.Labels ?? {}, constraints: spec.TaskTemplate.Placement?.Constraints ?? [] },
    ]),
  );
  const existing = wanted.flatMap(({ change }) => change.current ?? []);
  effects.addProtection(options.name, existing, (key) => next.get(key));
  const updates = wanted.flatMap(({ key, change: { current, spec } }) =>
    current ? { key, current, spec } : [],
  );
  // With `--data`, the database gets its former password back too, so no client is locked out.
  if (options.withData !== true) listNewPasswords(context, updates, effects);
  await effects.addTakenPorts(wanted.map(({ change }) => change.spec));
  return effects;
}

async function compare(
  context: CommandContext,
  { specs, dependencies }: ReleaseContents,
  observed: ReadonlyMap<string, Observation>,
  { name: stack, withRegistryAuth, inherited, kinds, trust }: CompareOptions,
): Promise<Comparison> {
  const networks = await networkNames(context.client);
  const removed = new Set([...observed.values()].map(({ service }) => service));
  const skipped: string[] = [];
  const keptNotes: string[] = [];
  const changes = new Map<string, WantedService["change"]>();
  for (const each of specs) {
    const released = serviceSpec.write(each) as ServiceSpec; // The API's own codec.
    const { name, labels } = each.annotations;
    const key = serviceKeyOf(stack, name, labels);
    const before = observed.get(name);
    const current =
      before && modeOf(before.service.Spec) === modeOf(released) ? before.service : undefined;
    if (current) removed.delete(current);
    const isJob = isJobService({ Spec: released }) && !hasTrigger(labels);
    const trusted = current && trust?.keeps(current) !== false ? before : undefined;
    if (isJob || isScript(key, released, trusted, kinds)) {
      skipped.push(key);
      continue;
    }
    // It was not running in that release either.
    if (inherited.includes(key) && (!before || isStopped(before.service.Spec))) continue;
    const guarded = trusted ? keepProtections(each, trusted.service) : { spec: each, kept: [] };
    if (guarded.kept.length > 0)
      keptNotes.push(
        `${key} keeps its ${guarded.kept.join(", ")}. To change that, use '${context.program} up'.`,
      );
    const restored = serviceSpec.write(guarded.spec) as ServiceSpec;
    const spec = current
      ? keepTasks(
          keepAutoscaledCount(keepGrace(restored, current.Spec), current.Spec),
          current.Spec,
        )
      : restored;
    const isSame = current !== undefined && isSameSpec(spec, current.Spec, networks);
    const image = each.task.container?.image ?? "";
    const headers = withRegistryAuth ? await registryAuthHeader(image, context) : {};
    changes.set(key, { spec, current, isSame, headers });
  }
  return { wanted: inOrder(changes, dependencies), removed: [...removed], skipped, keptNotes };
}

function modeOf({ Mode: mode = {} }: ServiceSpec): string {
  return Object.keys(mode).join();
}

function imagesAfter(
  { record, trust }: HeldProject,
  { images: released }: ReleaseContents,
  wanted: readonly WantedService[],
): readonly ProjectImage[] {
  const specs = wanted.map(({ change }) => change.spec);
  const images = restoredPins(trust, released, specs);
  const others = record?.images.filter((each) => images.every((own) => own.name !== each.name));
  return [...images, ...(others ?? [])];
}

/** Another service may have taken a port or a route since the release. */
async function checkChanges({ client }: CommandContext, changes: object): Promise<void> {
  const found = await client
    .post<unknown[]>("/swarm/check-stack", changes)
    .catch((error: unknown) => {
      if (reasonOf(error) !== "tooLarge") throw error;
      return [];
    });
  const lines = found
    .map((each) => stackProblem.read(each, ""))
    .map(({ name, message }) => `service ${name}: ${message}`);
  if (lines.length > 0) refuse([...lines, "Nothing was changed"].join("\n"));
}
