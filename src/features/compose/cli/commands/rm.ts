import { defineCommand, refuse } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { switchFlag } from "../../../../cli/flags/flag.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import { hasEnded } from "../../core/up/exits.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import { readProjectOrName } from "../files/read-project.ts";
import { PROJECT_FLAGS, TAKE_LOCK_FLAG } from "../project/project-flags.ts";
import { withProject } from "../project/project-lock.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { removeProject } from "../down/down-project.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { refuseUndeployed } from "../project/containers.ts";
import { withProgress } from "./output.ts";
import { serviceRunOf } from "./service-runs.ts";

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
      const tasks = await listStackObjects<Task>(context.client, "tasks", stack);
      // A service goes together with its pre_start steps.
      for (const service of flags.stop === true ? [] : all)
        if (!hasEnded(serviceRunOf(stack, service, tasks))) chosen.delete(ownerKey(service));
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
