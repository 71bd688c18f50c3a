import { servicePath, updateService } from "../../cli/client/services.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../cli/command.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { awaitCertificates } from "../../features/proxy/cli/await-certificates.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isInZone } from "../../model/proxy/zone-names.ts";
import { awaitJob } from "./await-job.ts";
import { PROJECT_PREFIX, parseName } from "./providers.ts";
import {
  CONSENT_FLAGS,
  readActiveEntry,
  refuseDeployer,
  replaceRecords,
} from "./replace-records.ts";
import { requestSites } from "./request-sites.ts";

export const add = defineCommand({
  name: "add",
  usage: "[OPTIONS] NAME",
  summary: "Point a name at the hosts, and keep it up to date",
  details:
    "A new name in an admin's route needs no command. This one is for a name that a deployer has " +
    "routed, that still leads to another server, or that has no route. It needs the role admin.",
  examples: [["skein entry add blog.example.org", "Show its records, and replace them"]],
  seeAlso: ["skein entry enable   set up the name's zone first"],
  arity: { least: 1, most: 1 },
  flags: CONSENT_FLAGS,
  run: async (context, flags, [text = ""]) => {
    const name = orRefuse(parseName(text));
    await refuseDeployer(context);
    const job = await jobOf(context, name);
    const { key, type } = LABELS.entryNames;
    const { Jobs: jobs } = await readActiveEntry(context);
    // A name that the job has from a route should also end with that route.
    const isNew = !jobs.some(
      ({ Name, Names = [] }) => Name === job.Spec.Name && Names.includes(name),
    );
    if (isNew && !type.parse([...addedNames(job), name].join()).ok)
      refuse(`The label ${key} is full: remove a name with 'skein entry rm'`);
    if ((await replaceRecords(context, job.Spec, [name], flags)).length === 0)
      refuse(`${name} has a CNAME record: add its target instead, or delete that record`);
    if (isNew) await changeNames(context, job, (names) => [...new Set([...names, name])]);
    await awaitJob(context, job.Spec.Name ?? "");
    await awaitCertificates(context, [name]);
    // A name's first certificate starts another run of the job, which may put the name behind a CDN.
    await awaitJob(context, job.Spec.Name ?? "");
    await requestSites(context, [name]);
  },
});

export const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "NAME",
  summary: "Stop updating a name from 'entry add', and keep its records",
  examples: [["skein entry rm blog.example.org", "Withdraw a deployer's name"]],
  seeAlso: ["skein entry disable   stop updating all names"],
  arity: { least: 1, most: 1 },
  flags: {},
  run: async (context, _flags, [text = ""]) => {
    const name = orRefuse(parseName(text));
    await refuseDeployer(context);
    const job = await jobOf(context, name);
    if (!addedNames(job).includes(name))
      refuse(
        `${name} is not an added name. If it comes from a route, remove that route, or point the name at another server`,
      );
    await changeNames(context, job, (names) => names.filter((each) => each !== name));
    context.stdout.write(`${name}\n`);
  },
});

/** Returns the job with the longest zone that has the name. */
async function jobOf({ client }: CommandContext, name: string): Promise<Service> {
  const length = ({ Spec }: Service): number => Spec.Labels?.[LABELS.entryZone.key]?.length ?? 0;
  const [job] = (await client.get<Service[]>("/services"))
    .filter(({ Spec }) => Spec.Name?.startsWith(PROJECT_PREFIX) && isInZone(name, Spec.Labels))
    .sort((a, b) => length(b) - length(a));
  return (
    job ?? refuse(`No enabled zone has ${name}: run 'skein entry enable PROVIDER --zone ZONE'`)
  );
}

function addedNames({ Spec }: Service): readonly string[] {
  return LABELS.entryNames.read(Spec.Labels) ?? [];
}

async function changeNames(
  { client }: CommandContext,
  { ID: id }: Service,
  change: (names: readonly string[]) => readonly string[],
): Promise<void> {
  const job = await client.get<Service>(servicePath(id));
  const { [LABELS.entryNames.key]: _former, ...others } = job.Spec.Labels ?? {};
  const value = change(addedNames(job)).join();
  await updateService(client, job, {
    ...job.Spec,
    Labels: { ...others, ...(value && { [LABELS.entryNames.key]: value }) },
  });
}
