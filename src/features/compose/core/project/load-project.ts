import { entriesOf, fieldOf } from "../edit.ts";
import { mapOf, text } from "../fields/read.ts";
import { readModel } from "../load.ts";
import { positionOf, type Located, type LocatedMap } from "../located.ts";
import { checkReferences } from "../references.ts";
import { Report } from "../report.ts";
import { checkOrder } from "../up/order.ts";
import { checkPreStart } from "../up/pre-start-jobs.ts";
import { translateNetworks } from "./networks.ts";
import { readProjectSettings } from "./project-settings.ts";
import { withAnonymousVolumes } from "./volumes.ts";
import { withDataNames, withNetworkNames } from "./cluster-names.ts";
import { withSameNodeVolume } from "./same-node.ts";
import { projectService, type ProjectModel, type ProjectService } from "./project-service.ts";
import { translateService } from "./translate.ts";
import { UNSUPPORTED_KEYS } from "./unsupported-keys.ts";
import type { Reservations } from "./fixed-addresses.ts";

export interface ProjectOptions {
  readonly name: string;
  /** Services that `normalize` removed, because no profile enables them. */
  readonly disabledServices: ReadonlySet<string>;
  /** The services that the files define under `jobs`. */
  readonly jobs: ReadonlySet<string>;
  readonly reservations?: Reservations;
  readonly report: Report;
}

export interface LoadedProject {
  /** The services are translated, so this is also the model of a stack. */
  readonly model: ProjectModel;
  /** Reads and translates a variant of one service, without reporting errors. */
  readonly readService: (name: string, node: Located) => ProjectService | undefined;
}

const PROJECT_SYNTAX = {
  // Valid jobs have moved to the services.
  header: { name: text, jobs: mapOf(() => undefined) },
  service: projectService,
  refused: { models: UNSUPPORTED_KEYS.models },
};

/** Reads a normalized document, and translates it to a stack. */
export function loadProject(merged: LocatedMap, options: ProjectOptions): LoadedProject {
  const { name: project, reservations = new Map(), report } = options;
  const written = writtenModel(merged, options);
  const translate = (name: string, service: ProjectService, into: Report): ProjectService =>
    translateService(service, {
      project,
      name,
      model: written,
      path: `services.${name}`,
      report: into,
    });
  const services = new Map(
    [...written.services].map(([name, service]) => [name, translate(name, service, report)]),
  );
  const model: ProjectModel = {
    ...written,
    services,
    networks: withNetworkNames(translateNetworks(project, written, reservations, report)),
    secrets: withDataNames(written.secrets),
    configs: withDataNames(written.configs),
    isProject: true,
    volumes: withAnonymousVolumes({ ...written, services }),
  };
  if (report.errors.length === 0) checkReferences(model, report);
  checkOrder(model, report);
  checkPreStart(model, report);
  return {
    model: withSameNodeVolume(project, model),
    readService: (name, node) => {
      const service = projectService(node, { path: "", report: new Report() });
      return service && translate(name, service, new Report());
    },
  };
}

function writtenModel(
  merged: LocatedMap,
  { disabledServices, jobs, report }: ProjectOptions,
): ProjectModel {
  const model = readModel(PROJECT_SYNTAX, merged, report);
  if (entriesOf(fieldOf(merged, "services")).size === 0 && report.errors.length === 0) {
    const remedy =
      disabledServices.size > 0 ? "enable a profile with --profile" : "define at least one service";
    report.error(positionOf(merged, ["services"]), "services", `is empty: ${remedy}`);
  }
  for (const [name, { at, image, build }] of model.services) {
    if (image === undefined && !build)
      report.error(at, `services.${name}`, "has no image: set image or build");
  }
  const secretsOf = (uses: readonly { readonly source?: string }[]): ProjectModel["secrets"] =>
    new Map([...model.secrets].filter(([key]) => uses.some(({ source }) => source === key)));
  const services = [...model.services.values()];
  return {
    ...model,
    disabledServices,
    jobs,
    settings: readProjectSettings(merged, report),
    secrets: secretsOf(services.flatMap((service) => service.secrets ?? [])),
    buildSecrets: secretsOf(services.flatMap(({ build }) => build?.secrets ?? [])),
  };
}
