// Services that share data fail over together or not at all, so the decision is made for each such group.

import { must } from "../../../../base/assert.ts";
import { listNames } from "../../../../base/text.ts";
import type { TaskSpec } from "../../../../model/generated/types.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import type { Directory } from "../../../../model/labels/schema/volume-types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { failsOverAlone } from "../../../../model/node/leases.ts";
import { isInside } from "../../../../model/task/directories.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { isAnchor } from "../../../../model/task/named-volumes.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { runsAsJob } from "../up/lifecycle.ts";
import { runsAnywhere, serviceLabelsOf } from "../up/service-labels.ts";
import { groupsBy } from "../up/volume-groups.ts";
import { replicateEachOther } from "./members.ts";
import { placesOf, type Place } from "./places.ts";
import { defaultsFor, optsOut, wantsCover } from "./settings.ts";

export interface CoverInput {
  /** With its paths, the volumes of its images, and its steps. */
  readonly model: ProjectModel;
  readonly specs: ReadonlyMap<string, TaskSpec>;
  /** The cluster's local volumes. */
  readonly existing: Pick<ReadonlySet<string>, "has">;
  /** The services that are deployed with a standby or history. */
  readonly covered: ReadonlySet<string>;
  /** The directories that are still at their paths, and not empty. */
  readonly withFiles: ReadonlySet<string>;
  /** For each directory that must stay at its path: the reason. */
  readonly obstacles: ReadonlyMap<string, string>;
}

/** Written storage that gets no copy. */
export interface Omission {
  readonly key: string;
  readonly place: string;
  readonly reason: string;
  /** True if the files ask for a copy, and it would be useful. */
  readonly isObstacle: boolean;
}

export interface Cover {
  /** By service: the labels to add. Its own take precedence. */
  readonly labels: ReadonlyMap<string, Labels>;
  /** The directories that must be volumes. */
  readonly directories: readonly Directory[];
  readonly omissions: readonly Omission[];
}

interface Member {
  readonly key: string;
  readonly service: ProjectService;
  readonly places: readonly Place[];
  readonly isJob: boolean;
  /** True if it writes data that has a home. */
  readonly writes: boolean;
}

type Exclusion = Pick<Omission, "reason" | "isObstacle">;

/** Decides which services get a standby or history, and names everything else that they write. */
export function decideCover(input: CoverInput): Cover {
  const { model } = input;
  const all = [...model.services].map(([key, service]) => memberOf(key, service, input));
  const isAsked = ({ service }: Member): boolean =>
    wantsPool(model.settings) || wantsCover(service, model);
  const namesOf = (_: unknown, key: string): readonly string[] =>
    all.find((each) => each.key === key)?.places.flatMap(({ name }) => name ?? []) ?? [];
  const labels = new Map<string, Labels>();
  const directories = new Map<string, Directory>();
  const omissions: Omission[] = [];
  for (const { services } of groupsBy(model, namesOf)) {
    const group = all.filter(({ key }) => services.includes(key));
    if (!group.some(isAsked)) {
      // Only an explicit `history: off` ends the points that the volumes still have.
      if (LABELS.history.isSet(model.settings))
        for (const { key } of carriersOf(group)) labels.set(key, { [LABELS.history.key]: "off" });
      continue;
    }
    const exclusion = exclusionOf(group, all, input);
    for (const member of group) {
      const { key, places } = member;
      if (!exclusion) labels.set(key, labelsFor(member, group, model));
      for (const { name, directory, text: place, isWritten } of places) {
        if (!exclusion && directory) directories.set(directory.name, directory);
        const matters = isWritten || (directory !== undefined && exclusion?.isObstacle === true);
        if (exclusion && name !== undefined && matters)
          omissions.push({ key, place, ...exclusion });
      }
    }
  }
  for (const { key, places } of all.filter((each) => isAsked(each) || labels.has(each.key))) {
    for (const { text: place, reason, isWritten } of places)
      if (isWritten && reason !== undefined)
        omissions.push({ key, place, reason, isObstacle: false });
  }
  return { labels, directories: [...directories.values()], omissions };
}

function memberOf(key: string, service: ProjectService, input: CoverInput): Member {
  const places = placesOf(
    service,
    must(input.specs.get(key), "every service has a spec"),
    input.existing,
  );
  const writes = places.some(({ name, isWritten }) => isWritten && name !== undefined);
  return { key, service, places, writes, isJob: runsAsJob(input.model.services, key) };
}

/** Every writer needs a lease. A reader needs none, and keeps its updates without downtime. */
function carriersOf(group: readonly Member[]): readonly Member[] {
  const servers = group.filter(
    ({ isJob, places }) =>
      !isJob && places.some(({ name }) => name !== undefined && !isAnchor(name)),
  );
  return servers.some(({ writes }) => writes) ? servers.filter(({ writes }) => writes) : servers;
}

function labelsFor(member: Member, group: readonly Member[], model: ProjectModel): Labels {
  const carriers = carriersOf(group);
  const defaults = defaultsFor(member.service, model);
  // With the label, a job creates a new volume in its pool.
  if (!carriers.includes(member)) return member.isJob && member.writes ? defaults : {};
  const isAuto = group.some(({ service }) => failsOverAlone(serviceLabelsOf(service)));
  return isAuto && !startsFirst(member) ? { ...defaults, [LABELS.standby.key]: "auto" } : defaults;
}

function exclusionOf(
  group: readonly Member[],
  all: readonly Member[],
  input: CoverInput,
): Exclusion | undefined {
  const isExplicit = group.some(
    ({ service, isJob }) => !isJob && wantsPool(serviceLabelsOf(service)),
  );
  const covered = carriersOf(group).filter(({ key }) => input.covered.has(key));
  // Protection that exists ends neither by a guess, nor by another service's setting.
  const needless = isExplicit
    ? undefined
    : (unwantedReason(group, input.model) ??
      (covered.length > 0 ? undefined : replicationGuess(group, all)));
  const isKept =
    covered.length > 0 && covered.every(({ service }) => wantsCover(service, input.model));
  if (needless !== undefined) return { reason: needless, isObstacle: isKept };
  for (const { directory } of group.flatMap(({ places }) => places)) {
    const obstacle = directory && directoryObstacle(directory, all, input);
    if (obstacle)
      return { reason: `${directory.path} stays on its host. ${obstacle}`, isObstacle: true };
  }
  const overlapping = failsOverAlone(input.model.settings) && carriersOf(group).find(startsFirst);
  if (isExplicit || !overlapping) return undefined;
  const reason = `two containers of ${overlapping.key} would run at once: remove start-first`;
  return { reason, isObstacle: true };
}

function startsFirst({ service }: Member): boolean {
  const { update_config: update, rollback_config: rollback } = service.deploy ?? {};
  return [update?.order, rollback?.order, LABELS.drain.read(serviceLabelsOf(service))].includes(
    "start-first",
  );
}

function unwantedReason(group: readonly Member[], model: ProjectModel): string | undefined {
  const carriers = carriersOf(group);
  if (carriers.length === 0) return "only jobs mount it";
  const exempt = carriers.find(({ service }) => optsOut(service));
  if (exempt) return `${exempt.key} has standby: off`;
  if (!carriers.some(({ service }) => wantsCover(service, model)))
    return "its services ask for none";
  return undefined;
}

function replicationGuess(group: readonly Member[], all: readonly Member[]): string | undefined {
  for (const { key, service } of carriersOf(group)) {
    const peers = all
      .filter((each) => each.writes && !each.isJob && !group.includes(each))
      .flatMap((each) =>
        replicateEachOther([key, service], [each.key, each.service]) ? each.key : [],
      );
    if (peers.length > 0)
      return `${key} seems to replicate with ${listNames(peers)}. If it does not, repeat x-skein on that service`;
  }
  return undefined;
}

function directoryObstacle(
  { name, path }: Directory,
  all: readonly Member[],
  input: CoverInput,
): string | undefined {
  for (const { key, service, places } of all) {
    for (const { text, directory } of places) {
      if (directory?.name === name && runsAnywhere(service))
        return `Remove volumes: any from ${key}`;
      const overlaps = directory
        ? isInside(directory.path, path) || isInside(path, directory.path)
        : isInside(text, path) && service.volumes?.some(({ source }) => source === text) === true;
      if (overlaps && directory?.name !== name)
        return `Service ${key} mounts ${text} separately: remove that mount`;
    }
  }
  const isWritten = all.some(({ places }) =>
    places.some((each) => each.name === name && each.isWritten),
  );
  // Its files come from a program on the host, which would lose them.
  if (!isWritten && input.withFiles.has(name))
    return "The project only reads it: put its files into a volume or a config, or remove :ro to move them";
  return input.obstacles.get(name);
}
