import { defineCommand, PLAN_FLAG } from "../../../cli/command.ts";
import { forEachItem } from "../../../cli/exit.ts";
import { WAIT_FLAGS } from "../../../cli/flags/service-create-flags.ts";
import { removeStack } from "./stack/remove-stack.ts";
import { checkStackName } from "./stack-flags.ts";
import { planRemoval } from "./project/plan-removal.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import { WITH_ONE_OFFS, listStackObjects } from "./stack/stack-labels.ts";
import { TAKE_LOCK_FLAG } from "./project/project-flags.ts";
import { withLockIfProject } from "./project/project-lock.ts";
import { recordRemoval } from "./project/former-specs.ts";

export const remove = defineCommand({
  name: "rm",
  aliases: ["remove", "down"],
  usage: "[OPTIONS] STACK [STACK...]",
  summary: "Remove one or more stacks",
  details:
    "Removes the services, waits for their tasks to stop, then removes configs, secrets and " +
    "networks. Volumes are kept. There is no confirmation prompt.",
  examples: [
    ["skein stack rm shop", "Remove a stack and wait until it is gone"],
    ["skein stack rm --detach shop blog", "Remove two stacks without waiting"],
  ],
  seeAlso: ["skein stack ls   list all stacks"],
  arity: { least: 1, most: Infinity },
  flags: {
    detach: WAIT_FLAGS.detach,
    timeout: WAIT_FLAGS.timeout,
    plan: PLAN_FLAG,
    takeLock: TAKE_LOCK_FLAG,
  },
  run: async (context, { detach = false, timeout, plan = false, takeLock = false }, stacks) => {
    if (plan) {
      const services: Service[] = [];
      for (const stack of new Set(stacks)) {
        checkStackName(stack);
        services.push(
          ...(await listStackObjects<Service>(context.client, "services", stack, WITH_ONE_OFFS)),
        );
      }
      return planRemoval(context, { services, stacks, volumes: [] });
    }
    await forEachItem(stacks, async (stack) => {
      checkStackName(stack);
      const isFound = await withLockIfProject(
        context,
        stack,
        { command: "stack rm", timeout, takeLock },
        async (locked, held) => {
          if (held)
            await recordRemoval(
              held,
              stack,
              await listStackObjects<Service>(locked.client, "services", stack),
            );
          return removeStack(locked, stack, { detach, timeout });
        },
      );
      if (!isFound) context.stderr.write(`Nothing found in stack: ${stack}\n`);
    });
  },
});
