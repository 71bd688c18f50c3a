import { memoize } from "../../../base/object/memoize.ts";
import type { ContainerSpec, ReleaseDependency, Service } from "../../../model/generated/types.ts";
import { STACK_LABEL, serviceKeyOf, serviceNameOf } from "../../../model/labels/stack-labels.ts";
import { routesOf } from "../../../model/proxy/routes.ts";
import { mountsNamedVolume } from "../../../model/task/named-volumes.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { isJob } from "../mode.ts";

interface ServiceView {
  readonly services: { byName(name: string): Service | undefined };
}

/** The host in a URL, in `db:5432`, `DB_HOST=db` or `-h db`. A bare word may as well name a user. */
const HOST =
  /(?<=\/\/|@|host(?:name)?[= ]| -h )[\w.-]+(?![\w.-]|:[^\s/@]{0,200}@)|(?<![\w./-])[\w.-]+(?=:\d)/gi;
/** Limits the search of one spec. */
const MAX_SEARCHED_CHARS = 32_768;

const hostsIn = memoize(({ env, command, args, healthcheck }: ContainerSpec): readonly string[] => {
  const text = [healthcheck?.test ?? [], command, args, env].flat().join(" ");
  return [...new Set(text.slice(0, MAX_SEARCHED_CHARS).match(HOST))];
});

/**
 * Returns the servers of its project that a service needs, directly or through others: those in
 * `depends_on`, and those that its variables, command or check name as a host. It omits any that
 * need the service in turn, so that two broken services never wait for each other.
 */
export function dependenciesOf(
  view: ServiceView,
  service: Service,
  declared: readonly ReleaseDependency[],
): readonly Service[] {
  const stack = service.spec.annotations.labels[STACK_LABEL];
  if (stack === undefined || !isOfProject(service.spec.annotations)) return [];
  const edges = Map.groupBy(declared, (each) => each.service);
  const directOf = memoize(({ spec: { annotations, task } }: Service): readonly Service[] => {
    const own = edges.get(serviceKeyOf(stack, annotations.name, annotations.labels)) ?? [];
    const optional = new Set(own.flatMap(({ on, required }) => (required ? [] : on)));
    return [...own.map(({ on }) => on), ...(task.container ? hostsIn(task.container) : [])]
      .filter((key) => !optional.has(key))
      .flatMap((key) => view.services.byName(serviceNameOf(stack, key)) ?? [])
      .filter(({ spec }) => spec.annotations.labels[STACK_LABEL] === stack);
  });
  const needed = reachable(service, directOf);
  const users = Map.groupBy(
    [...needed.values()].flatMap((from) => directOf(from).map((to) => ({ from, to }))),
    ({ to }) => to.id,
  );
  const mutual = reachable(service, ({ id }) => users.get(id)?.map(({ from }) => from) ?? []);
  return [...needed.values()].filter((each) => !mutual.has(each.id) && !isJob(each));
}

/** An application may name its database only in its code. So a project's only site needs its services with data. */
export function presumedNeeds(
  service: Service,
  project: readonly Service[] = [],
): readonly Service[] {
  const [site, another] = project.filter(({ spec }) => routesOf(spec).length > 0);
  if (site !== service || another) return [];
  return project.filter((each) => each !== service && mountsNamedVolume(each.spec.task));
}

function reachable(
  first: Service,
  nextOf: (service: Service) => readonly Service[],
): ReadonlyMap<string, Service> {
  const found = new Map([[first.id, first]]);
  // The iteration also visits the services that it adds.
  for (const service of found.values())
    for (const next of nextOf(service)) found.set(next.id, next);
  return found;
}
