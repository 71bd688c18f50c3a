import type { EntryStatusJson } from "../../api/json/entry-json.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { askOnTerminal } from "../../cli/prompts/confirm.ts";
import { checkGateSupport } from "../../cli/spec/feature-support.ts";
import { awaitCertificates } from "../../features/proxy/cli/await-certificates.ts";
import type { Labels } from "../../model/labels/schema/label.ts";
import { STACK_LABEL, serviceNameOf } from "../../model/labels/stack-labels.ts";
import { LABELS } from "../../model/labels/table.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { isInZone, routedNames, zoneNames } from "../../model/proxy/zone-names.ts";
import { awaitJob } from "./await-job.ts";
import {
  deployRecipe,
  readCredentials,
  readRecipe,
  removeRecipe,
  withRecipeSpec,
} from "./deploy-recipe.ts";
import {
  PROJECT_PREFIX,
  PROVIDER_FLAGS,
  chooseRecipe,
  parseName,
  entryProjectName,
} from "./providers.ts";
import { refusedText } from "./record-plan.ts";
import {
  CONSENT_FLAGS,
  readActiveEntry,
  refuseDeployer,
  replaceRecords,
} from "./replace-records.ts";
import { requestSites } from "./request-sites.ts";

export const enable = defineCommand({
  name: "enable",
  usage: "[OPTIONS] PROVIDER",
  summary: "Keep DNS or a floating IP pointed at the hosts that work",
  details:
    "PROVIDER is cloudflare or nsupdate for DNS, or hetzner or keepalived for a floating IP. For DNS, " +
    "it takes the zone's names from the routes, shows the records that it will replace, reads them " +
    "back, and waits for their certificates. A job then follows the hosts and the routes. " +
    "It ends with a request to the names, and warns if that fails. With plain DNS records, some " +
    "visitors wait for minutes when a host dies: prefer a floating IP or --proxied. " +
    "To change a setting or the credentials, repeat the whole command.",
  examples: [
    [
      "skein entry enable cloudflare --zone example.org --proxied --credentials-file ../token.txt",
      "Send visitors through Cloudflare",
    ],
    [
      "skein entry enable nsupdate --zone example.org --server ns1.example.org --credentials-file ../key.conf",
      "Use your own name server",
    ],
    ["skein entry enable keepalived --address 192.168.1.50", "Share one address in a LAN"],
  ],
  seeAlso: [
    "skein entry ls    show the addresses and the names",
    "skein entry add   add a deployer's name",
  ],
  arity: { least: 1, most: 1 },
  flags: { ...PROVIDER_FLAGS, ...CONSENT_FLAGS },
  run: async (context, flags, [provider = ""]) => {
    const { client, stdout } = context;
    const recipe = chooseRecipe(provider, flags);
    const credentials = flags.credentialsFile
      ? await readCredentials(context, flags.credentialsFile, recipe)
      : "";
    await refuseDeployer(context);
    const status = await readActiveEntry(context);
    if (flags.zone !== undefined) await checkGateSupport(client, [GATES.entryNames]);
    const services = await client.get<Service[]>("/services");
    const name = serviceNameOf(recipe.project, recipe.service);
    const current = services.find(({ Spec }) => Spec.Name === name);
    const labels = zoneLabels(flags.zone, current);
    const project = await readRecipe(context, recipe, labels, credentials);
    let names =
      flags.zone === undefined ? [] : announceNames(context, { name, labels }, services, status);
    const isJob = recipe.secret !== undefined;
    stdout.write(`Building the image for ${provider}\n`);
    try {
      if (isJob)
        await withRecipeSpec(context, project, recipe.service, async (spec) => {
          names = await replaceRecords(context, spec, names, flags);
        });
      await deployRecipe(context, project, isJob);
    } catch (error) {
      // If this fails too, `entry disable` removes the rest.
      if (!current) await removeRecipe(context, recipe.project).catch(() => undefined);
      throw error;
    }
    if (isJob) await awaitJob(context, name);
    stdout.write(
      flags.zone === undefined
        ? `${name} now keeps the floating IP on a host that works. Point your names at that address.\n`
        : `${name} now follows the hosts and the routes.\n`,
    );
    for (const { Name } of status.Jobs.filter((each) => !each.Name.startsWith(PROJECT_PREFIX)))
      stdout.write(
        `${Name} also applies the list. If you no longer need it, run 'skein service rm ${Name}'.\n`,
      );
    await awaitCertificates(context, names);
    // A name's first certificate starts another run of the job, which may put the name behind a CDN.
    if (isJob) await awaitJob(context, name);
    // A floating IP serves every route.
    await requestSites(
      context,
      flags.zone === undefined ? routedNames(services.map(({ Spec }) => Spec.Labels)) : names,
    );
  },
});

/** Keeps the names from `entry add`. */
function zoneLabels(zone: string | undefined, current: Service | undefined): Labels {
  const added = current?.Spec.Labels?.[LABELS.entryNames.key];
  return {
    ...(zone && { [LABELS.entryZone.key]: zone }),
    ...(added && { [LABELS.entryNames.key]: added }),
  };
}

/** Returns the job's names, and prints those that it leaves out. */
function announceNames(
  { stdout }: CommandContext,
  job: { readonly name: string; readonly labels: Labels },
  services: readonly Service[],
  { Jobs: jobs }: EntryStatusJson,
): readonly string[] {
  const all = services.map(({ Spec }) => Spec.Labels);
  const { names, refused } = zoneNames(
    job.labels,
    all,
    jobs.find(({ Name }) => Name === job.name)?.Names ?? [],
  );
  const outside = routedNames(all).filter(
    (name) => ![job.labels, ...all].some((labels) => isInZone(name, labels)),
  );
  for (const name of outside) stdout.write(`${name} is left out, because it is in another zone.\n`);
  for (const name of refused) stdout.write(`${refusedText(name)}\n`);
  if (names.length + refused.length === 0) stdout.write("No route has a name in this zone yet.\n");
  return names;
}

export const disable = defineCommand({
  name: "disable",
  usage: "[OPTIONS] [ZONE|hetzner|keepalived]",
  summary: "Remove what 'entry enable' has deployed, with its credentials",
  details:
    "DNS records and Hetzner's floating IP stay as they are. The address of keepalived stops answering. " +
    "Jobs that you have deployed yourself keep running.",
  examples: [
    ["skein entry disable", "Stop all updates"],
    ["skein entry disable example.org", "Stop those of one zone"],
  ],
  seeAlso: ["skein entry ls   list the jobs"],
  arity: { least: 0, most: 1 },
  flags: { yes: switchFlag("yes", "Do not ask", { short: "y" }) },
  run: async (context, { yes = false }, [subject]) => {
    const { client, stdout } = context;
    await refuseDeployer(context);
    // An interrupted `enable` leaves a secret without a service.
    const lists = await Promise.all(
      ["/services", "/secrets"].map((path) => client.get<{ Spec: { Labels?: Labels } }[]>(path)),
    );
    const stacks = new Set(lists.flat().map(({ Spec }) => Spec.Labels?.[STACK_LABEL] ?? ""));
    const zone = parseName(subject ?? "");
    const projects = [...stacks].filter((stack) =>
      subject === undefined
        ? stack.startsWith(PROJECT_PREFIX)
        : stack === entryProjectName(zone.ok ? zone.value : subject),
    );
    if (subject !== undefined && projects.length === 0)
      refuse(`Nothing is enabled for "${subject}": give a zone, hetzner or keepalived, or omit it`);
    if (!yes && projects.includes(entryProjectName("keepalived")))
      await askOnTerminal(context, ["The address of keepalived will stop answering."], "Continue?");
    for (const project of projects) {
      await removeRecipe(context, project);
      stdout.write(`Removed ${project}.\n`);
    }
    stdout.write(
      projects.length > 0
        ? "DNS records stay as they are, also when a host fails.\n"
        : "Nothing is enabled. To remove a job that you have deployed yourself, run 'skein down' in its folder.\n",
    );
  },
});
