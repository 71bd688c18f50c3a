import { listNames } from "../../base/text.ts";
import type { ServiceSpec } from "../generated/types.ts";
import { splitReference } from "../images/reference.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import { failsOverAlone } from "../node/leases.ts";
import { mountsWith } from "./mount-policies.ts";
import { isNamedVolume } from "./mount-kind.ts";
import { isAnchor, mountsOf } from "./named-volumes.ts";
import { redisWithData } from "./redis-log.ts";
import { isJobSpec, isScheduledJob } from "./service-mode.ts";
import { placeOf } from "./uncopied-mounts.ts";

/** With these, a database confirms a commit that is only in its own memory. */
const LATE_COMMITS = [
  [/synchronous[_-]commit\s*=\s*['"]?(?:off|false|no|0)\b/i, "synchronous_commit=off"],
  [/innodb[_-]flush[_-]log[_-]at[_-]trx[_-]commit[= ]0\b/i, "innodb_flush_log_at_trx_commit=0"],
] as const;

const MONGO_IMAGE = /(^|\/)(mongo|mongodb|mongodb-community-server|percona-server-mongodb)$/;

export function holdsReplies(labels: Labels | undefined): boolean {
  return LABELS.confirm.isSet(labels) && LABELS.route.isSet(labels);
}

/** Takes the services of a project with `confirm`. Names the writes that a failover can still lose. */
export function confirmGaps(all: readonly ServiceSpec[]): readonly string[] {
  const specs = all.toSorted((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  const gap = (subject: string, names: readonly string[]): readonly string[] =>
    names.length > 0 ? [`${subject} ${listNames([...new Set(names)])}`] : [];
  const where = (matches: (spec: ServiceSpec) => boolean): readonly string[] =>
    specs.filter(matches).map(nameOf);
  const images = specs.filter(hasRoute).map(({ task }) => task.container?.image);
  // A queue's worker usually has the image of its site.
  const worksAlone = (spec: ServiceSpec): boolean =>
    isJobSpec(spec)
      ? isScheduledJob(spec)
      : !hasRoute(spec) && images.includes(spec.task.container?.image);
  return [
    ...gap("the background work of", where(worksAlone)),
    ...gap(
      "the routes of",
      where((spec) => hasRoute(spec) && !holdsReplies(spec.annotations.labels)),
    ),
    ...gap("the published ports of", where(hasPorts)),
    ...gap("the data without standby: auto in", uncopiedPlaces(specs)),
    ...specs.flatMap((spec) => {
      const reason = memoryReason(spec, specs);
      return reason === undefined ? [] : `the memory of ${nameOf(spec)}, which ${reason}`;
    }),
  ];
}

function uncopiedPlaces(specs: readonly ServiceSpec[]): readonly string[] {
  const copied = specs
    .filter(({ annotations }) => failsOverAlone(annotations.labels))
    .flatMap(({ task }) => mountsOf(task).filter(isNamedVolume))
    .map(({ source }) => source);
  return specs
    .flatMap(({ task }) => mountsWith("data", task))
    .filter(({ source }) => !copied.includes(source) && !isAnchor(source))
    .map(placeOf);
}

function memoryReason(spec: ServiceSpec, all: readonly ServiceSpec[]): string | undefined {
  const redis = redisWithData(spec);
  if (redis?.log === "on") return redis.syncsAlways ? undefined : 'lacks "--appendfsync always"';
  if (redis) return redis.log === "unknown" ? "may have no log" : "has no log";
  const words = wordsOf(spec);
  if (isSingleMongo(spec) && !all.some((each) => /[?&;]journal=true/i.test(wordsOf(each))))
    return "replies before it writes, unless the clients' URI has journal=true";
  const setting = LATE_COMMITS.find(([pattern]) => pattern.test(words))?.[1];
  return setting && `has ${setting}`;
}

/** A replica set waits for its journal by default. */
function isSingleMongo(spec: ServiceSpec): boolean {
  const { name } = splitReference(spec.task.container?.image ?? "");
  const isServer = MONGO_IMAGE.test(name) || /(^|[\s/])mongod(\s|$)/.test(wordsOf(spec));
  return isServer && hasData(spec) && !/--replSet|REPLICA_SET_MODE=/.test(wordsOf(spec));
}

function wordsOf({ task }: ServiceSpec): string {
  const { command = [], args = [], env = [] } = task.container ?? {};
  return [...command, ...args, ...env].join(" ");
}

function hasData({ task }: ServiceSpec): boolean {
  return mountsWith("data", task).length > 0;
}

function hasPorts({ endpoint }: ServiceSpec): boolean {
  return (endpoint?.ports.length ?? 0) > 0;
}

function hasRoute({ annotations }: ServiceSpec): boolean {
  return LABELS.route.isSet(annotations.labels);
}

function nameOf({ annotations }: ServiceSpec): string {
  return annotations.name;
}
