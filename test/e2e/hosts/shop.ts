import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import { Load } from "../skein/load.ts";
import type { HostsScene } from "./scene.ts";

export const PAGE = "the-text-of-the-shop";
export const LIST_NODES = "skein node ls --format '{{.Hostname}} {{.Status}} {{.Availability}}'";
const SERVER = `image: ${IMAGE}
    pull_policy: never
    command: [sh, -c, 'echo ${PAGE} > /tmp/index.html; httpd -h /tmp; trap exit TERM; sleep 86400 & wait']
    healthcheck: { test: [CMD, pidof, httpd], interval: 1s }`;

/** Deploys two replicas on port 8080, a single one on 8081, and a service that logs each start in its volume. */
export async function deployShop(scene: HostsScene): Promise<void> {
  const file = `services:
  web:
    ${SERVER}
    ports: ["8080:80"]
    deploy: { replicas: 2 }
  admin:
    ${SERVER}
    ports: ["8081:80"]
  db:
    image: ${IMAGE}
    pull_policy: never
    restart: always
    command: [sh, -c, 'echo start >> /data/log; trap "echo stop >> /data/log; exit" TERM; sleep 86400 & wait']
    volumes: ["data:/data"]
volumes:
  data:
`;
  await writeFile(join(scene.folder, "compose.yaml"), file);
  await scene.sh("skein up");
}

/**
 * Reboots all hosts, and asserts that no request to the shop fails. As a balancer would, the hooks
 * take each host out of the load for its turn. Returns the command's output.
 */
export async function rebootUnderLoad(
  t: ExecutionContext,
  scene: HostsScene,
  offMs = 0,
): Promise<string> {
  const hook = "'touch $NODE_HOSTNAME; while [ -e $NODE_HOSTNAME ]; do sleep 0.05; done'";
  let output = "";
  let isRunning = true;
  const balance = async (name: string, address: string): Promise<void> => {
    const file = join(scene.folder, name);
    const untilHook = (): Promise<void> =>
      until("a hook runs", () => existsSync(file) || !isRunning, { withinMs: 600_000 });
    const send = async (): Promise<void> => {
      using load = Load.begin({ rate: 20, targets: [`${address}:8080`, `${address}:8081`] });
      await load.untilMore(1);
      await untilHook();
      const { count, failures } = await load.end();
      t.log(`${count} requests through ${name}`);
      t.deepEqual(failures, []);
    };
    await send();
    await rm(file, { force: true });
    await untilHook();
    await rm(file, { force: true });
    if (isRunning) await send();
  };
  const reboot = async (): Promise<void> => {
    output = await scene.sh(`skein node reboot --all --yes --before ${hook} --after ${hook}`);
    t.log(output);
  };
  const [booted] = await Promise.all([
    scene.booting(reboot, offMs).finally(() => (isRunning = false)),
    ...scene.systems.map(({ host }) => balance(host.name, host.address)),
  ]);
  t.deepEqual(
    booted.toSorted(),
    scene.systems.map(({ host }) => host.name),
  );
  return output;
}
