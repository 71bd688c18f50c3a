import type { TaskSpec } from "../../../src/model/generated/types.ts";
import type { Invariant } from "./invariants.ts";
import { backendsOf, defectOf } from "./site.ts";
import { isSameCode, type TrialRecord } from "./trials.ts";

/** Covers the longest fault, two update limits and the trial's own 30 s. */
export const TRIAL_LIMIT_MS = 180_000;

export const TRIAL_INVARIANTS: readonly Invariant[] = [
  {
    name: "after a failed trial, a site is from one release, except what the verdict names",
    when: "always",
    violations({ main }, { trials }) {
      const record = trials.failedOf(main.project);
      if (!record) return [];
      return [...unnamed(record, [...record.present]), ...unmetNeeds(record)].map(
        (text) => `${text}. The verdict: ${record.trial.verdict.join("; ")}`,
      );
    },
  },
  {
    name: "after a failed trial, only the services that the verdict names run new code",
    when: "unattended",
    violations({ main }, { trials, cluster }) {
      const record = trials.failedOf(main.project);
      const running = cluster.machines
        .flatMap(({ engine }) => engine.running)
        .map(({ task }) => [task.serviceAnnotations.name, task.spec] as const);
      return record ? unnamed(record, running) : [];
    },
  },
  {
    name: "a release that breaks the page does not pass",
    when: "always",
    violations: ({ main }, { trials }) =>
      trials.all
        .filter(({ project, trial }) => project === main.project && trial.phase === "passed")
        .flatMap(({ tried }) => [...tried])
        .flatMap(([name, spec]) => (defectOf(spec) === "answers 500" ? `${name} is broken` : [])),
  },
  {
    name: "a trial that nothing excuses ends",
    when: "always",
    violations({ main }, { trials, cluster }) {
      const record = trials.openOf(main.project);
      if (!record || cluster.sim.nowMs - record.excusedMs < TRIAL_LIMIT_MS) return [];
      return [`that of release ${record.trial.release} is still open. ${record.trial.problem}`];
    },
  },
  {
    name: "the last trial ends",
    when: "settled",
    violations: ({ main }, { trials }) => (trials.openOf(main.project) ? ["it is open"] : []),
  },
];

function isNew({ tried }: TrialRecord, name: string, spec: TaskSpec | undefined): boolean {
  return tried.has(name) && isSameCode(spec, tried.get(name));
}

function unnamed(
  record: TrialRecord,
  specs: readonly (readonly [string, TaskSpec])[],
): readonly string[] {
  const named = record.trial.verdict.flatMap(
    (line) =>
      (/^Still new: (.*)/.exec(line) ?? /^(\S+) stays new: /.exec(line))?.[1]?.split(", ") ?? [],
  );
  return specs.flatMap(([name, spec]) =>
    isNew(record, name, spec) && !named.includes(name) ? `${name} is new` : [],
  );
}

/** Naming a backend is not enough: old code needs the old backend, unless that was failing before. */
function unmetNeeds(record: TrialRecord): readonly string[] {
  const { project, before, tried, present, trial } = record;
  return [...present]
    .filter(([name, spec]) => tried.has(name) && !isNew(record, name, spec))
    .flatMap(([name, spec]) =>
      backendsOf(spec)
        .map((key) => `${project}_${key}`)
        .filter((backend) => before.has(backend) && !trial.away.includes(backend))
        .filter((backend) => !present.has(backend) || isNew(record, backend, present.get(backend)))
        .map((backend) => `${name} has returned without ${backend}`),
    );
}
