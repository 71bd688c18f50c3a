import { setTimeout as sleep } from "node:timers/promises";
import { VOLUMES, type Status, type Survey } from "./evidence.ts";
import type { Laptop } from "./laptop.ts";
import type { Production, Roles } from "./step.ts";

const STATUS_GAP_MS = 7000;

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
