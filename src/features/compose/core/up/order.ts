import { assert } from "../../../../base/assert.ts";
import { nearest } from "../../../../base/notation/nearest.ts";
import type { Dependency } from "../project/depends-on.ts";
import type { ProjectModel } from "../project/project-service.ts";
import type { Report } from "../report.ts";
import { serviceLabelsOf } from "./service-labels.ts";
import { hasTrigger } from "../../../../model/task/service-mode.ts";

export type Services = ProjectModel["services"];

/** Returns a service's dependencies, without those that are not in `services`. */
export function dependenciesOf(services: Services, name: string): ReadonlyMap<string, Dependency> {
  const all = services.get(name)?.depends_on ?? [];
  return new Map([...all].filter(([other]) => services.has(other)));
}

/** Returns the entries of `depends_on` that refer to this service. */
export function dependenciesOn(services: Services, name: string): readonly Dependency[] {
  return [...services.values()].flatMap((service) => service.depends_on?.get(name) ?? []);
}

/** Reports missing dependencies, conditions that are never met, and cycles. */
export function checkOrder({ services, disabledServices }: ProjectModel, report: Report): void {
  for (const [name, service] of services) {
    for (const [other, { at, required, condition }] of service.depends_on ?? []) {
      const path = `services.${name}.depends_on`;
      const target = services.get(other);
      if (target && condition !== "service_started" && hasTrigger(serviceLabelsOf(target))) {
        const remedy = "depend on a second service without the schedule";
        report.error(
          at,
          path,
          `${other} is a scheduled job, which a deployment does not run: ${remedy}`,
        );
      }
      if (target) continue;
      if (!disabledServices.has(other)) {
        const closest = nearest(other, [...services.keys()]);
        const remedy = closest === undefined ? "define it" : `did you mean ${closest}?`;
        report.error(at, path, `service ${other} is not defined: ${remedy}`);
      } else if (required) {
        const remedy = "enable one of its profiles, or set required: false";
        report.error(at, path, `service ${other} is disabled: ${remedy}`);
      }
    }
  }
  reportCycles(services, report);
}

function reportCycles(services: Services, report: Report): void {
  const visited = new Set<string>();
  /** The edges from the root of the search to the current service. */
  const trail: (Dependency & { readonly from: string; readonly to: string })[] = [];
  const visit = (name: string): void => {
    if (visited.has(name)) return;
    visited.add(name);
    for (const [other, dependency] of dependenciesOf(services, name)) {
      trail.push({ ...dependency, from: name, to: other });
      const start = trail.findIndex(({ from }) => from === other);
      if (start === -1) visit(other);
      else {
        const edges = trail.slice(start).map(({ to, at }) => `${to} (${at.file}:${at.line})`);
        const message = `dependency cycle ${[other, ...edges].join(" -> ")}: remove one of them`;
        report.error(dependency.at, `services.${name}.depends_on`, message);
      }
      trail.pop();
    }
  };
  for (const name of services.keys()) visit(name);
}

/** Returns the named services and all that they depend on. */
export function withDependencies(services: Services, names: readonly string[]): Set<string> {
  const selected = new Set(names);
  // The iteration also visits the names that it adds.
  for (const name of selected) {
    for (const other of dependenciesOf(services, name).keys()) selected.add(other);
  }
  return selected;
}

/** Returns the named services and all that depend on them through the entries that `counts` accepts. */
export function withDependents(
  services: Services,
  names: readonly string[],
  counts: (dependency: Dependency) => boolean = () => true,
): Set<string> {
  const selected = new Set(names);
  for (const name of selected) {
    for (const [other, { depends_on: dependencies }] of services) {
      const dependency = dependencies?.get(name);
      if (dependency && counts(dependency)) selected.add(other);
    }
  }
  return selected;
}

/** Groups the services so that each is in an earlier group than its dependencies. */
export function stopOrder(services: Services): readonly (readonly string[])[] {
  const groups: (readonly string[])[] = [];
  const rest = new Map(services);
  while (rest.size > 0) {
    const needed = new Set(
      [...rest.keys()].flatMap((name) => [...dependenciesOf(rest, name).keys()]),
    );
    const group = [...rest.keys()].filter((name) => !needed.has(name));
    assert(group.length > 0, "checkOrder has rejected cycles");
    for (const name of group) rest.delete(name);
    groups.push(group);
  }
  return groups;
}

/** Returns the top-level jobs that must run before a service, each after those that it depends on. */
export function earlierJobs({ services, jobs }: ProjectModel, name: string): readonly string[] {
  const needed = withDependencies(services, [name]);
  const ordered = stopOrder(services).toReversed().flat();
  return ordered.filter((key) => key !== name && needed.has(key) && jobs.has(key));
}
