import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import type { ServiceSpec as ModelSpec } from "../../../../model/generated/types.ts";
import {
  isCache,
  logAdvice,
  redisServerOf,
  redisWithoutLog,
  startLogCommand,
  unsavedWritesText,
} from "../../../../model/task/redis-log.ts";
import type { Step } from "../project/plan-project.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import type { EffectList } from "../project/effect-list.ts";

/** A server with a configuration file may well have a log, so it is named only when it changes. */
export function reportUnsavedWrites({ stderr }: CommandContext, steps: readonly Step[]): void {
  for (const { name, action, change } of steps) {
    const spec = modelSpec(change.spec);
    const server = redisWithoutLog(spec);
    if (!server || isCache(spec, server) || (server.log === "unknown" && action === "keep"))
      continue;
    stderr.write(
      `WARNING: in a crash or a failover, ${name} loses ${unsavedWritesText(server)}. It needs a log to keep them. ${logAdvice(server, name)}\n`,
    );
  }
}

/** Warns before a deployed server is restarted with a log, which makes it ignore its saved data. */
export function listNewLogs(
  context: CommandContext,
  checked: CheckedStack,
  effects: EffectList,
): void {
  const warnings = checked.existing.flatMap((service) => newLogWarning(checked, service) ?? []);
  for (const text of warnings) context.stderr.write(`WARNING: ${text}\n`);
  if (warnings.length > 0)
    effects.add({ cost: "data", text: "starts a server without its saved data" });
}

function newLogWarning(
  { planned: { stack, model, environments } }: CheckedStack,
  service: Service,
): string | undefined {
  const key = composeNameOf(stack, service);
  const { image = "", entrypoint = [], command = [] } = model.services.get(key) ?? {};
  const next = redisServerOf({
    image,
    words: [...entrypoint, ...command],
    env: environments.get(key) ?? [],
  });
  if (next?.log !== "on") return undefined;
  const running = redisWithoutLog(modelSpec(service.Spec));
  const name = service.Spec.Name ?? "";
  return (
    running &&
    `with appendonly, ${name} ignores its dump.rdb. It starts empty, unless you have run "${startLogCommand(running, name)}"`
  );
}

/** Converts only these fields, because a newer daemon may use unknown values in others. */
function modelSpec({ Labels, TaskTemplate: task }: ServiceSpec): ModelSpec {
  const { Image, Command, Args, Env, Mounts } = task.ContainerSpec ?? {};
  const ContainerSpec = { Image, Command, Args, Env, Mounts };
  return serviceSpec.read({ Labels, TaskTemplate: { ContainerSpec } }, "");
}
