import {
  encodeHookVariables,
  HOOK_KINDS,
  HOOK_STORAGE,
  type HookKind,
} from "../../../../model/task/hooks.ts";
import { keyAt } from "../fields/read.ts";
import type { ProjectService } from "./project-service.ts";
import type { Translation, TranslationContext } from "./translation.ts";

/** Converts `post_start` and `pre_stop` to a label and a variable of the container. */
export const translateHooks: Translation = (service, context) =>
  HOOK_KINDS.reduce((translated, kind) => withHooks(translated, kind, context), service);

function withHooks(
  service: ProjectService,
  kind: HookKind,
  { path, report }: TranslationContext,
): ProjectService {
  const hooks = service[kind] ?? [];
  if (hooks.length === 0) return service;
  const { label, variable } = HOOK_STORAGE[kind];
  const text = JSON.stringify(
    hooks.map(({ command, user, working_dir, privileged }) => ({
      command,
      user,
      working_dir,
      privileged,
    })),
  );
  const empty = hooks.find(({ command = [] }) => command.length === 0);
  const parsed = label.type.parse(text);
  if (empty) report.error(empty.at, `${path}.${kind}`, "a hook has no command: add one");
  else if (!parsed.ok) report.error(keyAt(service, kind), `${path}.${kind}`, parsed.error);
  const lists = hooks.map(({ environment = [] }) =>
    [...environment].flatMap(([name, value]) => (value === null ? [] : `${name}=${value}`)).sort(),
  );
  return {
    ...service,
    labels: new Map(service.labels).set(label.key, text),
    ...(lists.flat().length > 0 && {
      environment: new Map(service.environment).set(variable, encodeHookVariables(lists)),
    }),
  };
}
