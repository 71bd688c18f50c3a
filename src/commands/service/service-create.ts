import { OperationalError } from "../../base/errors.ts";
import { defineCommand, orRefuse, refuse } from "../../cli/command.ts";
import { InvalidTextError } from "../../cli/format/decode-text.ts";
import { CREATE_FLAGS } from "../../cli/flags/service-create-flags.ts";
import { pinImage } from "../../features/images/cli/image-digest.ts";
import { waitForService } from "../../cli/progress/wait.ts";
import { confirmTakenPorts } from "../../cli/prompts/taken-ports.ts";
import { confirmTwoWriters } from "../../cli/prompts/two-writers.ts";
import { addReferences } from "../../cli/spec/references.ts";
import { withCredentialSpec } from "../../cli/spec/credential-spec.ts";
import { registryAuthHeader } from "../../cli/spec/registry-auth.ts";
import { newServiceSpec } from "../../cli/spec/create-spec.ts";
import { newEnvironment, parseEnvironmentFile } from "../../cli/spec/environment.ts";
import type { CliEnvironment } from "../../cli/cli-environment.ts";
import { checkFeatureSupport } from "../../cli/spec/feature-support.ts";
import { showPlan } from "../../cli/plan/show-plan.ts";
import { textBefore } from "../../base/text.ts";
import { spellingsOf, type Flag } from "../../cli/flags/flag.ts";

const PLAN_WORDS = ["--plan", "--dry-run"];

export const create = defineCommand({
  name: "create",
  usage: "[OPTIONS] IMAGE [COMMAND] [ARG...]",
  summary: "Create a new service",
  details:
    "Starts the tasks of the service on the nodes of the swarm and waits until they run. " +
    "Everything after IMAGE is the command to run in the containers.",
  examples: [
    ["skein service create --name web --replicas 3 --publish 8080:80 nginx", "Three web servers"],
    [
      "skein service create --name cache --publish 127.0.0.1:6379:6379 redis",
      "Publish on each node's loopback address only",
    ],
    [
      "skein service create --name admin --publish published=8443,target=443,address=10.1.0.0/16 nginx",
      "Publish on each node's addresses in a subnet",
    ],
    [
      "skein service create --name agent --mode global --mount type=bind,src=/var/log,dst=/logs,ro busybox tail -F /logs/syslog",
      "One task on every node",
    ],
    [
      "skein service create --name db --constraint node.labels.disk==ssd --reserve-memory 1g postgres",
      "Require an SSD and 1 GiB of memory",
    ],
    [
      "skein service create --name api --update-parallelism 2 --update-failure-action rollback api:1",
      "Set the update policy",
    ],
    [
      "skein service create --name shop --publish 80:80 --affinity 10m --drain start-first shop:1",
      "Keep each client on one task, and lose no task during a drain",
    ],
  ],
  seeAlso: [
    "skein service ps       see where the tasks run, and why some do not",
    "skein service update   change the service",
    "skein service scale    change the number of tasks",
    "skein service rm       remove the service",
  ],
  arity: { least: 1, most: Infinity },
  interspersed: false,
  flags: CREATE_FLAGS,
  run: async (context, flags, [image = "", ...args]) => {
    const { client, stdout, stderr, env } = context;
    const flag = ownFlagIn(args[0] ?? "");
    const isPlan = flag !== undefined && args.some((word) => PLAN_WORDS.includes(word));
    if (isPlan && flags.plan === undefined)
      refuse(
        `${flag} and all that follows it would go to the container, and the service would be created without a plan. ` +
          `Put the options before ${image}. If they are meant for the container, put --plan=false there`,
      );
    if (flag !== undefined)
      stderr.write(
        `WARNING: ${flag} follows the image, so the container gets it as an argument. If it is meant for the service, put it before ${image}\n`,
      );
    const fromFiles = await readEnvironmentFiles(flags.envFile ?? [], context);
    const environment = newEnvironment(fromFiles, flags.env ?? [], env);
    const spec = orRefuse(newServiceSpec({ flags, image, args, environment }));
    await checkFeatureSupport(client, spec);
    const headers = flags.withRegistryAuth === true ? await registryAuthHeader(image, context) : {};
    const resolvedSpec = await withCredentialSpec(
      client,
      await addReferences(client, spec, flags),
      flags.credentialSpec,
    );
    const pinned =
      flags.noResolveImage === true
        ? { spec: resolvedSpec, warnings: [] }
        : await pinImage(context, resolvedSpec, headers);
    if (flags.plan === true) {
      for (const warning of pinned.warnings) stderr.write(`${warning}\n`);
      return showPlan(context, { Services: [{ Action: "create", Spec: pinned.spec }] });
    }
    await confirmTakenPorts(context, [pinned.spec]);
    await confirmTwoWriters(context, [{ spec: pinned.spec }]);
    const created = await client.post<CreateResponse>("/services/create", pinned.spec, { headers });
    for (const warning of [...pinned.warnings, ...(created.Warnings ?? [])])
      stderr.write(`${warning}\n`);
    stdout.write(`${created.ID}\n`);
    if (flags.detach === true) return;
    const { quiet = false, timeout } = flags;
    await waitForService(context, created.ID, { quiet, timeout });
  },
});

function ownFlagIn(word: string): string | undefined {
  const flag = textBefore(word, "=");
  const own = Object.values<Flag<unknown>>(CREATE_FLAGS).flatMap(spellingsOf);
  return own.includes(flag) ? flag : undefined;
}

interface CreateResponse {
  readonly ID: string;
  readonly Warnings?: readonly string[] | null;
}

async function readEnvironmentFiles(
  paths: readonly string[],
  cli: CliEnvironment,
): Promise<readonly string[]> {
  const variables: string[] = [];
  for (const path of paths) {
    try {
      for (const variable of parseEnvironmentFile(await cli.readTextFile(path), cli.env, path)) {
        variables.push(variable);
      }
    } catch (cause) {
      if (cause instanceof InvalidTextError) throw cause;
      throw new OperationalError(
        "notFound",
        `Cannot read --env-file ${path}: check that it exists`,
        {
          cause,
        },
      );
    }
  }
  return variables;
}
