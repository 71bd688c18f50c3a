import { NAMES, SLOW, cutPower, untilPrinted } from "../entry/scene.ts";
import type { HostsScene } from "../hosts/scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";

const SERVER =
  "sh -c 'echo hello > /tmp/index.html; httpd -h /tmp; trap exit TERM; sleep 86400 & wait'";

/** Puts BusyBox in the place of each nginx image that `script` names. Returns the script for it. */
export async function replaceNginx({ systems }: HostsScene, script: string): Promise<string> {
  const adapted = script.replaceAll("nginx:", "rig.invalid/$&");
  for (const image of adapted.match(/\S+nginx:\S+/g) ?? [])
    for (const system of systems) await system.sh(`docker tag ${IMAGE} ${image}`);
  return adapted.replace(/^skein service create .*/m, `$& ${SERVER}`);
}

/** Requests the port that the pages publish. A replica answers "hello". */
export function requestAt(scene: HostsScene, { host }: SystemdHost): Promise<string> {
  return scene.sh(`curl -sS --noproxy '*' http://${host.address}:8080`);
}

/** Returns the host of each running replica by its name, such as `web.1`. */
export async function hostsOfReplicas(
  scene: HostsScene,
  service: string,
): Promise<ReadonlyMap<string, string>> {
  const format = "{{.Name}} {{.Node}} {{.CurrentState}}";
  const table = await scene.sh(
    `skein service ps ${service} --filter desired-state=running --format '${format}'`,
  );
  const rows = [...table.matchAll(/(\S+) (\S+) Running/g)];
  return new Map(rows.map(([, name = "", host = ""]) => [name, host]));
}

/** Cuts a host's power, and waits until all replicas of `service` run on the others. */
export async function loseHost(scene: HostsScene, name: string, service: string): Promise<void> {
  const { size } = await hostsOfReplicas(scene, service);
  await cutPower(scene, scene.systems[NAMES.indexOf(name)]!);
  await untilPrinted(scene, "skein node ls", new RegExp(`${name} +Down`));
  const haveMoved = async (): Promise<boolean> => {
    const hosts = [...(await hostsOfReplicas(scene, service)).values()];
    return hosts.filter((host) => host !== name).length === size;
  };
  await until(`${size} replicas of ${service} run without ${name}`, haveMoved, SLOW);
}
