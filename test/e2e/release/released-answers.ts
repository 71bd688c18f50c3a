import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import type { ProjectFacts } from "./project-fixture.ts";

const IMAGES = "/skein/images";

interface Item {
  readonly ID?: string;
  readonly Name?: string;
}

interface Service {
  readonly Spec: { readonly Name: string };
  readonly PreviousSpec?: unknown;
}

interface Image {
  readonly Services: readonly string[];
  readonly Holders: readonly string[];
}

/** The fields that a restart changes, by the path of the answer. */
const CHANGING: Readonly<Record<string, readonly string[]>> = {
  "/swarm": ["Version", "UpdatedAt"],
  "/nodes": ["Version", "UpdatedAt", "Description"],
  "/tasks": ["Version", "UpdatedAt", "Labels", "Status", "DesiredState"],
  "/skein/volumes": ["Identity"],
};

/**
 * Returns the daemon's answer and the released one. They are equal if the records have stayed.
 * The lists at the paths in `growing` may have new items, such as the successors of lost containers.
 */
export async function answerPair(
  daemon: Daemon,
  { answers }: Pick<ProjectFacts, "answers">,
  path: string,
  growing: readonly string[] = ["/tasks"],
): Promise<readonly [current: unknown, released: unknown]> {
  const images =
    path === IMAGES ? await untilUnusedAreDeleted(daemon, answers[path] as Image[]) : undefined;
  const current = await daemon.read(path);
  const stored =
    path === "/services"
      ? withProxyUpdate(answers[path] as Service[], current as Service[])
      : answers[path];
  const released = images ?? without(withoutProxyConfig(stored), CHANGING[path] ?? []);
  if (!growing.includes(path)) return [knownFields(current, released), released];
  const keyOf = ({ ID, Name }: Item): string | undefined => ID ?? Name;
  const items = (released as Item[]).map((item) =>
    (current as Item[]).find((each) => keyOf(each) === keyOf(item)),
  );
  return [knownFields(items, released), released];
}

/** The fixture's unused image has expired. Returns the others, once a manager has found their files. */
async function untilUnusedAreDeleted(
  daemon: Daemon,
  released: readonly Image[],
): Promise<readonly Image[]> {
  const isUsed = ({ Services }: Image): boolean => Services.length > 0;
  await until("the store has only used images", async () =>
    (await daemon.read<Image[]>(IMAGES)).every((each) => isUsed(each) && each.Holders.length > 0),
  );
  return released.filter(isUsed);
}

/** The proxy's spec becomes the previous one if it has served before its new configuration arrives. */
function withProxyUpdate(released: readonly Service[], current: readonly Service[]): unknown {
  const isProxy = ({ Spec }: Service): boolean => Spec.Name === "skein-proxy";
  const configOf = (service: Service | undefined): string | undefined =>
    /skein-proxy-config-\w+/.exec(JSON.stringify(service?.PreviousSpec ?? {}))?.[0];
  return released.map((each) =>
    isProxy(each) && configOf(each) !== configOf(current.find(isProxy))
      ? { ...each, PreviousSpec: each.Spec }
      : each,
  );
}

/** A release that configures Caddy differently gives the proxy a new secret. */
function withoutProxyConfig(value: unknown): unknown {
  const isConfig = (each: unknown): boolean =>
    isObject(each) && String(each["SecretName"]).startsWith("skein-proxy-config-");
  return JSON.parse(
    JSON.stringify(value, (_, each: unknown) =>
      isConfig(each) ? without(each, ["SecretID", "SecretName"]) : each,
    ),
  );
}

/** Drops the fields at any depth. */
export function withoutNested(value: unknown, fields: readonly string[]): unknown {
  return JSON.parse(
    JSON.stringify(value, (key, each: unknown) => (fields.includes(key) ? undefined : each)),
  );
}

function without(value: unknown, fields: readonly string[]): unknown {
  if (Array.isArray(value)) return value.map((each) => without(each, fields));
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([name]) => !fields.includes(name)));
}

/** Drops the fields that later releases have added. Further items and labels stay. */
function knownFields(current: unknown, released: unknown): unknown {
  if (Array.isArray(current) && Array.isArray(released))
    return current.map((each, at) => knownFields(each, released[at]));
  if (!isObject(current) || !isObject(released)) return current;
  return Object.fromEntries(
    Object.entries(released).map(([name, value]) => [
      name,
      name === "Labels" ? current[name] : knownFields(current[name], value),
    ]),
  );
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
