import { defineCommand, PLAN_FLAG, refuse } from "../../../cli/command.ts";
import { choiceFlag, switchFlag } from "../../../cli/flags/flag.ts";
import { WAIT_FLAGS } from "../../../cli/flags/service-create-flags.ts";
import { deployStack } from "./project/deploy-stack.ts";
import { readStackFiles } from "./files/stack-files.ts";
import { waitForStack } from "./stack/wait-stack.ts";
import { checkStackName, STACK_FILE_FLAGS } from "./stack-flags.ts";
import { TAKE_LOCK_FLAG } from "./project/project-flags.ts";
import { withLockIfProject } from "./project/project-lock.ts";

export const deploy = defineCommand({
  name: "deploy",
  aliases: ["up"],
  usage: "[OPTIONS] STACK",
  summary: "Deploy a stack, or update it",
  details:
    "Creates or updates the objects in the Compose files and waits until the services are " +
    "running. A changed secret or config is created under a new name, and the services that " +
    "use it are updated. Unchanged services are skipped. All errors in the files are " +
    "reported, with line numbers, before anything is changed.",
  examples: [
    ["skein stack deploy -c compose.yaml shop", "Deploy or update a stack"],
    [
      "skein stack deploy -c compose.yaml -c production.yaml shop",
      "Override settings with a second file",
    ],
    [
      "skein stack deploy -c compose.yaml --prune --timeout 5m shop",
      "For a pipeline: exits with 1 if it fails",
    ],
    ["skein stack deploy -c compose.yaml --plan shop", "See what would change"],
    ["skein stack deploy -c - shop", "From standard input"],
  ],
  seeAlso: [
    "skein stack config    print the merged files",
    "skein stack ps        see where the tasks run, and why some do not",
    "skein stack rm        remove the stack",
  ],
  arity: { least: 1, most: 1 },
  flags: {
    ...STACK_FILE_FLAGS,
    prune: switchFlag(
      "prune",
      "Remove services, secrets and configs that are no longer in the files",
    ),
    resolveImage: choiceFlag("resolve-image", "When to resolve image digests, default always", [
      "always",
      "changed",
      "never",
    ]),
    withRegistryAuth: switchFlag(
      "with-registry-auth",
      "Send the registry's credentials from docker's config.json to the nodes",
    ),
    plan: PLAN_FLAG,
    takeLock: TAKE_LOCK_FLAG,
    ...WAIT_FLAGS,
  },
  run: async (context, flags, [stack = ""]) => {
    if (/\.ya?ml$/i.test(stack))
      refuse(
        `${stack} is a file, but the argument is the stack's name. Write:\n  skein stack deploy -c ${stack} NAME`,
      );
    checkStackName(stack);
    const files = await readStackFiles(context, flags);
    const {
      prune = false,
      resolveImage = "always",
      withRegistryAuth = false,
      plan = false,
      takeLock = false,
      quiet = false,
      timeout,
    } = flags;
    await withLockIfProject(
      context,
      stack,
      { command: "stack deploy", plan, timeout, takeLock },
      (locked) =>
        deployStack(locked, stack, files, { prune, resolveImage, withRegistryAuth, plan }),
    );
    if (plan || flags.detach === true) return;
    // Wait for unchanged services too: they may still be converging from an earlier deployment.
    const services = [...files.model.services.keys()].map((name) => `${stack}_${name}`);
    await waitForStack(context, stack, services, { quiet, timeout });
  },
});
