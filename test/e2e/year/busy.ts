import type { HostsScene } from "../hosts/scene.ts";
import { until } from "../rig/shell.ts";
import { unprotected } from "./checks.ts";
import { PREVIEW_PREFIX, VOLUMES } from "./evidence.ts";
import type { Laptop } from "./laptop.ts";
import { SHOPPING, type Habits } from "./visitors.ts";

const PREVIEWS = 5;
const DOMAIN = "pr.internal";
const TOKEN_PORT = 2376;
/** Each step reads all uploads, so only one in this many orders of that site has one. */
const UPLOAD_EVERY = 10;

export const CROWD: Habits = {
  ...SHOPPING,
  meanGapMs: 25,
  formOf: (id, site) => ({
    ...SHOPPING.formOf(id, site),
    ...(id % UPLOAD_EVERY > 0 && { body: "" }),
  }),
};

/** Adds the data and the previews to a deployed shop, and waits until the standby has that data. */
export async function makeBusy(scene: HostsScene, laptop: Laptop): Promise<void> {
  await Promise.all([
    laptop.must("compose exec -T web python3 /app.py fill"),
    deployPreviews(scene, laptop, PREVIEWS),
  ]);
  const filledMs = Date.now();
  const isCopied = async (): Promise<boolean> =>
    unprotected(await laptop.volumes(VOLUMES), filledMs).length === 0;
  await until("the standby has the data", isCopied, { withinMs: 600_000, everyMs: 3000 });
}

/** Returns the variables with which the token's job runs `skein`. */
export async function deployPreviews(
  scene: HostsScene,
  laptop: Laptop,
  count: number,
): Promise<string> {
  await laptop.must(`swarm update --token-port ${TOKEN_PORT}`);
  await scene.sh(
    `skein token create --stack '${PREVIEW_PREFIX}*' --domain ${DOMAIN} previews > ../preview-token`,
  );
  const hosts = scene.systems.map(({ host }) => `tcp://${host.address}:${TOKEN_PORT}`);
  const login = `SKEIN_TOKEN=$(cat ../preview-token) SKEIN_HOST=${hosts.join()}`;
  await scene.untilPrinted(`${login} skein node ls`, /Ready/);
  await Promise.all(
    Array.from({ length: count }, (_, index) =>
      laptop.must(
        `up -f preview.yaml -p ${PREVIEW_PREFIX}${index + 1}`,
        `${login} SITE=${index + 1}.${DOMAIN}`,
      ),
    ),
  );
  return login;
}
