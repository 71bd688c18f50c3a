import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { GATES } from "../../../../model/node/feature-gate.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { isolated, type Entries } from "../../core/data-from/isolate.ts";
import { withOwnStorage } from "../../core/data-from/own-storage.ts";
import { ownVolumeNames } from "../../core/data-from/plan-fill.ts";
import { parseProjectName } from "../../core/project-name.ts";
import { Report } from "../../core/report.ts";
import { printFindings } from "../files/read-files.ts";
import type { Project } from "../files/read-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { readProjectRecord } from "../project/project-client.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { clusterName, hostPathsOf } from "./host-paths.ts";
import { ownVolumes, type DataFromOptions, type FillFacts } from "./data-from-fill.ts";
import { checkGateSupport } from "../../../../cli/spec/feature-support.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

export interface OpenedCopy {
  /** The project as a copy must run. */
  readonly project: Project;
  /** Absent if the copy keeps its data. */
  readonly fill?: Omit<FillFacts, "model">;
}

/** Isolates a project that is, or is about to become, a copy of another. Changes nothing. */
export async function openCopy(
  context: CommandContext,
  held: HeldProject,
  written: Project,
  options: DataFromOptions,
): Promise<OpenedCopy> {
  const { client, stderr } = context;
  const { name: project } = written;
  const isFilling = options.dataFrom !== undefined;
  const original = options.dataFrom ?? held.record?.dataFrom ?? "";
  if (!isFilling && original === "") return { project: written };
  if (isFilling) await checkProjects(context, held, project, original);
  else if (held.record?.lacksData === true)
    refuse(
      `the data of ${project} is incomplete: run "skein up -p ${project} --data-from ${original}"`,
    );
  const isConnected = (isFilling ? options.connected : held.record?.isConnected) === true;
  if (held.record?.dataFrom && held.record.isConnected !== isConnected)
    await checkDown(context, project);
  const taken = isConnected ? await entriesOf(context, original) : undefined;
  const volumes = new Map((await listVolumes(client)).map((each) => [each.name, each]));
  const paths = await hostPathsOf(context, { ...written, name: original }, false);
  const ownName = (name: string): string => clusterName(project, `\0${name}`);
  const report = new Report();
  const storage = withOwnStorage(
    written.model,
    { project, paths, volumes, isFilling, ownName },
    report,
  );
  const model = isolated(storage.model, { project, isConnected, taken }, report);
  printFindings(context, report);
  const facts = { ...storage, project, original, volumes };
  ownVolumes(held, ownVolumeNames(facts), volumes);
  const limits = isConnected
    ? `it runs no schedule, takes no route or port of ${original}, and CAN reach the outside`
    : "it has no schedules, routes or published ports, and cannot reach the outside";
  writeLines(stderr, [`${project} is a project copy of ${original}: ${limits}`]);
  return { project: { ...written, model }, ...(isFilling && { fill: facts }) };
}

async function checkProjects(
  { client }: CommandContext,
  { record, releases }: HeldProject,
  project: string,
  original: string,
): Promise<void> {
  const parsed = parseProjectName(original);
  if (!parsed.ok) refuse(`--data-from: ${parsed.error}`);
  const example = `"skein up -p staging --data-from ${original}"`;
  if (original === project)
    refuse(`--data-from: give the project copy its own name, as in ${example}`);
  if (await client.isDeployer())
    refuse("--data-from reads another project's data, which needs an admin");
  await checkGateSupport(client, [GATES.history]);
  const servicesOf = (name: string) => listStackObjects<Service>(client, "services", name);
  if (!record?.dataFrom && (releases.length > 0 || (await servicesOf(project)).length > 0))
    refuse(
      `--data-from would replace the data of ${project}, which is not a project copy: choose a new name with -p`,
    );
  if (
    !(await readProjectRecord(client, original))?.state &&
    (await servicesOf(original)).length === 0
  )
    refuse(`--data-from: no such project: ${original}: see "skein compose ls"`);
}

/** Networks cannot change. The usual advice lacks `-p`, and would take the original down. */
async function checkDown({ client }: CommandContext, project: string): Promise<void> {
  if ((await listStackObjects(client, "networks", project)).length > 0)
    refuse(`to add or remove --connected, first run "skein down -p ${project}"`);
}

/** Returns undefined while the original is not deployed, because any entry could be its own. */
async function entriesOf(
  { client }: CommandContext,
  original: string,
): Promise<Entries | undefined> {
  const specs = (await listStackObjects<Service>(client, "services", original)).map(
    (each) => each.Spec,
  );
  if (specs.length === 0) return undefined;
  return {
    hosts: specs.flatMap(({ Labels }) => LABELS.route.read(Labels) ?? []).map(({ host }) => host),
    ports: specs
      .flatMap((each) => each.EndpointSpec?.Ports ?? [])
      .flatMap((each) => each.PublishedPort ?? []),
  };
}
