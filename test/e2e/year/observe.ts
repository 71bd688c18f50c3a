import { setTimeout as sleep } from "node:timers/promises";
import { STAGING_PREFIX } from "../../../src/model/task/named-volumes.ts";
import { VOLUMES, type Status, type Survey } from "./evidence.ts";
import type { Laptop } from "./laptop.ts";
import type { Production, Roles } from "./step.ts";

const STATUS_GAP_MS = 7000;
const BACKUP_MS = 180_000;

/** Repeats `skein status` during `work`, and returns its answers. */
export async function watchStatus(
  laptop: Laptop,
  work: () => Promise<void>,
): Promise<readonly Status[]> {
  const statuses: Status[] = [];
  const done = new AbortController();
  const watch = async (): Promise<void> => {
    while (await sleep(STATUS_GAP_MS, true, { signal: done.signal }).catch(() => false))
      statuses.push(await laptop.status());
  };
  await Promise.all([work().finally(() => done.abort()), watch()]);
  return statuses;
}

export async function takeSurvey(production: Production): Promise<Survey> {
  const { laptop, servers } = production;
  await untilNoScratch(production);
  const [volumes, points, hosts] = await Promise.all([
    laptop.volumes(),
    laptop.points(),
    Promise.all(servers.map((server) => server.facts())),
  ]);
  const { third } = rolesOf(production, { volumes });
  const [refusals, incidents, status] = await Promise.all([
    laptop.refusals(`volume move ${VOLUMES[0]} ${third.name}`),
    laptop.incidents(),
    laptop.status(),
  ]);
  return { volumes, points, hosts, refusals, incidents, status };
}

/** The nightly backup has a scratch volume while it runs. One that outlasts this wait is judged as a leak. */
async function untilNoScratch({ servers, signal }: Production): Promise<void> {
  const endMs = Date.now() + BACKUP_MS;
  while (Date.now() < endMs) {
    const hosts = await Promise.all(servers.map((server) => server.facts()));
    if (!hosts.flatMap(({ volumes }) => volumes).some((name) => name.startsWith(STAGING_PREFIX)))
      return;
    await sleep(STATUS_GAP_MS, undefined, { signal });
  }
}

export function rolesOf(
  { servers }: Pick<Production, "servers">,
  { volumes }: Pick<Survey, "volumes">,
): Roles {
  const volume = volumes.find(({ name }) => name === VOLUMES[0]);
  const home = servers.find(({ name }) => name === volume?.copies[0]?.hostname);
  if (!home) throw new Error(`${VOLUMES[0]} has no home`);
  const others = servers.filter((server) => server !== home);
  const standby = others.find(({ name }) => name === volume?.standby?.hostname) ?? others[0]!;
  return { home, standby, third: others.find((server) => server !== standby)! };
}
