import type { CommandContext } from "../../../../cli/command.ts";
import { makeRelease } from "../../../../model/generated/types.ts";
import { RESULTS } from "../../../../model/projects/releases.ts";
import { requestPoint, takeEarlyPoint } from "../rollout/release-point.ts";
import { allDependencies, gitCommitOf } from "../rollout/plan-up.ts";
import type { HeldProject } from "../project/held-project.ts";
import type { UpPlan } from "./decide-up.ts";

/**
 * Takes the point before files in the `updated` volumes are replaced, and begins the release. If the
 * command then dies, no later point with the new files can take that one's place.
 */
export async function takePointBeforeFiles(
  context: CommandContext,
  held: HeldProject,
  { project, deployed, paths: { updated = [] }, options: { noPoint, isRelease } }: UpPlan,
): Promise<void> {
  if (updated.length === 0 || noPoint === true) return;
  const changed = [...deployed].flatMap(([key, { volumes = [] }]) =>
    volumes.some(({ source = "" }) => updated.includes(source)) ? key : [],
  );
  if (isRelease === false || changed.length === 0)
    return takeEarlyPoint(context, held, project.name);
  const commit = await gitCommitOf(context, project.folder);
  if (!(await requestPoint(context, project.name, {}, true))) return;
  held.point = "release";
  const release = makeRelease({ commit, changed, result: RESULTS.running, sendsFiles: true });
  await held.report(release, {}, allDependencies(project.model.services));
}
