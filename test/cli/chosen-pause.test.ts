import test from "ava";
import type { ServiceSpec } from "../../src/cli/engine-api/service.ts";
import { changedServiceSpec, type UpdateFlags } from "../../src/cli/spec/update-spec.ts";
import { LABELS } from "../../src/model/labels/table.ts";

function isMarked(Labels: Record<string, string>, updateFailureAction?: string): boolean {
  const current = { Name: "web", Labels, TaskTemplate: { ContainerSpec: { Image: "app:1" } } };
  const flags = { updateFailureAction } as UpdateFlags;
  const changed = changedServiceSpec(current satisfies ServiceSpec, flags, {});
  return changed.ok && LABELS.composePause.isSet(changed.value.Labels);
}

test("service update: only an explicit pause marks a service, and only in a project", (t) => {
  const project = { [LABELS.composeService.key]: "web" };

  t.true(isMarked(project, "pause"));
  t.false(isMarked(project));
  t.false(isMarked(project, "rollback"));
  t.false(isMarked({}, "pause"));
});
