import { listNames } from "../../../../base/text.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import type { Secret } from "../../../../cli/engine-api/stored-data.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { DECLINED } from "../../../../cli/prompts/confirm.ts";
import { baseNameOf } from "../../../../model/labels/stack-versions.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { emptiedFields, lacksContent } from "../../core/up/emptied-values.ts";
import { initialPasswordWarning } from "../../core/up/initial-passwords.ts";
import { isEmptyData } from "../files/empty-data.ts";
import type { Project } from "../files/read-project.ts";
import type { DataSpec } from "../files/stack-data.ts";
import type { EffectList } from "./effect-list.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import { plannedObjects } from "../stack/dry-run.ts";
import { stackServiceSpec } from "../stack/service-spec.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { planVersion } from "../stack/stored-versions.ts";

const LINE_ENDS = Buffer.from("\r\n");

interface Update {
  readonly key: string;
  readonly current: Service;
  readonly spec: ServiceSpec;
}

/** Adds effects if a deployed service would get an empty value, or a new password for its database. */
export async function listChangedValues(
  context: CommandContext,
  { planned, data, existing, removed }: CheckedStack,
  { model, merged }: Project,
  effects: EffectList,
): Promise<void> {
  const { stackContext } = await plannedObjects(context.client, planned, data);
  const updates = existing.flatMap((current) => {
    const key = composeNameOf(planned.stack, current);
    const service = model.services.get(key);
    return service ? { key, current, spec: stackServiceSpec(key, service, stackContext) } : [];
  });
  const doubtful = data.secrets.filter(
    (each) => isBlank(each) || lacksContent(merged, "secrets", each.key),
  );
  const secrets = await emptiedSecrets(context, planned.stack, doubtful, updates);
  const fields = updates.flatMap(({ key, current, spec }) =>
    emptiedFields(merged, key, current.Spec, spec).map((field) => `${field} of ${key}`),
  );
  listEmptied([...secrets, ...fields.sort()], effects);
  const staying = updates.filter(({ current }) => !removed.includes(current));
  listNewPasswords(context, staying, effects);
}

/** A failed `$(…)` leaves an empty variable or line, and the shell still runs `up`. */
function isBlank(secret: DataSpec): boolean {
  return isEmptyData(secret) || secret.data?.every((byte) => LINE_ENDS.includes(byte)) === true;
}

/** Names those of the `empty` secrets of which a service now uses a version with other data. */
async function emptiedSecrets(
  { client }: CommandContext,
  stack: string,
  empty: readonly DataSpec[],
  updates: readonly Update[],
): Promise<readonly string[]> {
  if (empty.length === 0) return [];
  const stored = await listStackObjects<Secret>(client, "secrets", stack);
  const idsIn = ({ TaskTemplate: task }: ServiceSpec): readonly string[] =>
    (task.ContainerSpec?.Secrets ?? []).map(({ SecretID }) => SecretID);
  return empty.flatMap((secret) => {
    const { name, id = name } = planVersion("secrets", stored, secret);
    const used = updates.flatMap(({ current, spec }) =>
      idsIn(spec).includes(id) ? idsIn(current.Spec) : [],
    );
    const hasData = (version: Secret): boolean =>
      used.includes(version.ID) &&
      baseNameOf(version.Spec.Name, version.Spec.Labels) === secret.base &&
      planVersion("secrets", [version], secret).id === undefined;
    return stored.some(hasData) ? `the secret ${secret.key}` : [];
  });
}

/** `names` are printed, so they must not contain values. */
function listEmptied(names: readonly string[], effects: EffectList): void {
  if (names.length === 0) return;
  const list = listNames(names, Infinity);
  effects.add({
    cost: "their present values",
    text: `empties ${list}`,
    question: "Deploy the empty values?",
    refusal: `${DECLINED}, because that would empty ${list}. Supply the values, or run "skein up --yes"`,
  });
}

export function listNewPasswords(
  { stderr }: CommandContext,
  updates: readonly Update[],
  effects: EffectList,
): void {
  const found = updates.flatMap(({ key, current, spec }) => {
    const [before, after] = [current.Spec, spec].map((each) => each.TaskTemplate.ContainerSpec);
    const warning = before && after && initialPasswordWarning(spec.Name ?? "", before, after);
    return warning && !isJobService(current) ? { key, warning } : [];
  });
  if (found.length === 0) return;
  writeLines(
    stderr,
    found.map(({ warning }) => `WARNING: ${warning}`),
  );
  effects.add({
    cost: "an interruption",
    text: `may lock out the clients of ${listNames(found.map(({ key }) => key).sort())}`,
    question: "Have you changed the password in the database?",
  });
}
