import { configs, networks, secrets, volumes } from "../fields/read-resources.ts";
import { mapOf, record, text } from "../fields/read.ts";
import { isEnabled, serviceNameProblem } from "../load.ts";
import type { Located, LocatedMap } from "../located.ts";
import { checkReferences } from "../references.ts";
import { Report } from "../report.ts";
import { checkOrder } from "../rollout/order.ts";
import { checkPreStart } from "../rollout/pre-start-jobs.ts";
import { projectService, type ProjectModel, type ProjectService } from "./project-service.ts";
import { translateService } from "./translate.ts";

export interface ProjectOptions {
  readonly name: string;
  readonly profiles: readonly string[];
  readonly report: Report;
}

export interface LoadedProject {
  /** The services are translated, so this is also the model of a stack. */
  readonly model: ProjectModel;
  /** Reads and translates a variant of one service, without reporting errors. */
  readonly readService: (name: string, node: Located) => ProjectService | undefined;
}

const file = record({
  version: text,
  name: text,
  services: mapOf(projectService, serviceNameProblem),
  networks,
  volumes,
  secrets,
  configs,
});

/** Reads a merged and interpolated document, and translates it to a stack. */
export function loadProject(
  merged: LocatedMap,
  { name: project, profiles, report }: ProjectOptions,
): LoadedProject {
  const document = file(merged, { path: "", report });
  const all = [...(document?.services ?? [])];
  const written: ProjectModel = {
    services: new Map(all.filter(([, service]) => isEnabled(service, profiles))),
    disabledServices: new Set(
      all.filter(([, service]) => !isEnabled(service, profiles)).map(([name]) => name),
    ),
    networks: document?.networks ?? new Map(),
    volumes: document?.volumes ?? new Map(),
    secrets: document?.secrets ?? new Map(),
    configs: document?.configs ?? new Map(),
  };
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
  const model = { ...written, services };
  if (report.errors.length === 0) checkReferences(model, report);
  checkOrder(model, report);
  checkPreStart(model, report);
  return {
    model,
    readService: (name, node) => {
      const service = projectService(node, { path: "", report: new Report() });
      return service && translate(name, service, new Report());
    },
  };
}
