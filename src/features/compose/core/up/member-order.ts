import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { replicateEachOther, type Candidate } from "../cover/members.ts";
import type { ServiceFacts } from "./plan-rollout.ts";

/** A deployed server that has data, and is not stopped. */
export interface Member extends Pick<ServiceFacts, "key" | "dependencies"> {
  /** The spec that the deployment gives it. */
  readonly spec: ServiceSpec;
  readonly isHealthy: boolean;
  readonly isChanged: boolean;
}

/**
 * Returns new dependencies for the changed members of replicated databases: each waits until the one before
 * it is healthy. A database with an unhealthy member gets none, because its health may need all changes.
 * `members` has dependencies first, so no cycle can form.
 */
export function memberOrder(
  members: readonly Member[],
): ReadonlyMap<string, ServiceFacts["dependencies"]> {
  const ordered = new Map<string, ServiceFacts["dependencies"]>();
  for (const database of databasesOf(members)) {
    if (!database.every(({ isHealthy }) => isHealthy)) continue;
    let previous: string | undefined;
    for (const { key, dependencies } of database.filter(({ isChanged }) => isChanged)) {
      if (previous !== undefined) {
        const { restart = false } = dependencies.get(previous) ?? {};
        const healthy = { condition: "service_healthy", required: true, restart } as const;
        ordered.set(key, new Map(dependencies).set(previous, healthy));
      }
      previous = key;
    }
  }
  return ordered;
}

/** Replicas of one primary belong together, although they do not name each other. */
function databasesOf(members: readonly Member[]): readonly (readonly Member[])[] {
  const rest = new Set(members.map((member) => ({ member, candidate: candidateOf(member) })));
  const databases: (readonly Member[])[] = [];
  for (const first of rest) {
    const found = new Set([first]);
    // The iteration also visits the members that it adds.
    for (const one of found) {
      rest.delete(one);
      for (const other of rest)
        if (replicateEachOther(one.candidate, other.candidate)) found.add(other);
    }
    databases.push(members.filter((each) => [...found].some(({ member }) => member === each)));
  }
  return databases;
}

function candidateOf({ key, spec }: Member): Candidate {
  const {
    Image = key,
    Args = [],
    Env = [],
    Hostname = key,
  } = spec.TaskTemplate.ContainerSpec ?? {};
  const variables = Env.map((each) => cut(each, "="));
  return [
    key,
    {
      image: Image,
      command: Args,
      environment: new Map(variables.map(([name, value = null]) => [name, value])),
      hostname: Hostname,
      container_name: LABELS.containerName.read(spec.Labels) ?? key,
    },
  ];
}
