import { defineCommand, refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { switchFlag } from "../../../../cli/flags/flag.ts";
import { timeOrder } from "../../../../cli/format/ago.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import { readProjectOrName } from "../files/read-project.ts";
import { PROJECT_FLAGS, TAKE_LOCK_FLAG } from "../project-flags.ts";
import { withProject } from "../releases/project-lock.ts";
import { isLive } from "../stack/remove-stack.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { removeProject } from "../up/down-project.ts";
import { composeNameOf, isJobService } from "../up/project-services.ts";
import { alwaysRestarts } from "../up/service-state.ts";
import { refuseUndeployed, tasksOf } from "./containers.ts";
import { withProgress } from "./output.ts";
import { isStopped } from "./stopped-spec.ts";

// After `rm`, Compose reads -f as --force.
const { short: _short, ...file } = PROJECT_FLAGS.file;

export const rm = defineCommand({
  name: "rm",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "Remove stopped and finished services",
  details:
    "Their logs go too. Named volumes and networks remain, and up creates the services again.",
  examples: [
    ["skein compose rm -f", "Remove all that do not run"],
    ["skein compose rm -fsv cache", "Remove a running service with its anonymous volumes"],
  ],
  seeAlso: ["skein compose down   remove the whole project"],
  arity: { least: 0, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    file,
    force: switchFlag("force", "Do not ask", { short: "f" }),
    stop: switchFlag("stop", "Also remove services that run", { short: "s" }),
    takeLock: TAKE_LOCK_FLAG,
    volumes: switchFlag("volumes", "Also delete their anonymous volumes", { short: "v" }),
  },
  run: async (outer, flags, keys) => {
    const { stack, project } = await readProjectOrName(outer, flags, "rm", keys);
    const { volumes = false, takeLock } = flags;
    const lock = { command: "rm", takeLock };
    await withProject(withProgress(outer, flags), stack, lock, async (held, context) => {
      const all = await listStackObjects<Service>(context.client, "services", stack);
      const ownerKey = (service: Service): string => ownerOf(composeNameOf(stack, service));
      const known = new Set([...all.map(ownerKey), ...(project?.model.services.keys() ?? [])]);
      for (const key of keys) if (!known.has(key)) refuseUndeployed(stack, key);
      const isEnabled = (key: string): boolean => project?.model.services.has(key) ?? true;
      const chosen = new Set(
        all.map(ownerKey).filter((key) => (keys.length > 0 ? keys.includes(key) : isEnabled(key))),
      );
      // A service goes together with its pre_start steps.
      for (const service of flags.stop === true ? [] : all)
        if (!(await hasEnded(context, service))) chosen.delete(ownerKey(service));
      if (chosen.size === 0) {
        context.stderr.write("No stopped services\n");
        return;
      }
      const question = `Remove ${[...chosen].join(", ")}${volumes ? " with anonymous volumes" : ""}?`;
      const isConfirmed = flags.force === true || (await confirm(context, question));
      if (isConfirmed !== true)
        refuse(
          isConfirmed === false ? "Nothing was changed" : `${question} To confirm, add --force`,
        );
      await removeProject(
        context,
        held,
        { stack, project },
        {
          services: [...chosen],
          removeOrphans: false,
          volumes,
          keepsNamedVolumes: true,
          yes: true,
        },
      );
    });
  },
});

/** False for a service that only waits: for its schedule, a node or a restart. */
async function hasEnded(context: CommandContext, service: Service): Promise<boolean> {
  const tasks = await tasksOf(context, service.ID);
  if (tasks.some(isLive)) return false;
  if (isStopped(service.Spec)) return true;
  if (isScheduled(service) || (alwaysRestarts(service) && !isJobService(service))) return false;
  const [last] = tasks.toSorted((a, b) => timeOrder(b.CreatedAt, a.CreatedAt));
  return ["complete", "failed", "rejected"].includes(last?.Status.State ?? "");
}
