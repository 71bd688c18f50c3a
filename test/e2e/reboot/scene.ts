import { readFile } from "node:fs/promises";
import { SERVER_SCRIPT } from "../postgres/database.ts";
import { currentPackage } from "../release/current-package.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { POSTGRES_IMAGE, importPostgres } from "../rig/postgres-image.ts";
import type { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { SystemdHost } from "../rig/systemd-host.ts";
import { untilConverged } from "../takeover/systemd-swarm.ts";
import { WEB_SERVER } from "../takeover/web-service.ts";

export const CREATE = "skein service create --detach";
export const INSTALL =
  "rm -f /usr/sbin/policy-rc.d; dpkg --no-triggers --force-unsafe-io -i /root/skein.deb";

/** A rig host keeps its network namespace, whose links and rules a real reboot would lose. */
export const RESET_NETWORK = `nft flush ruleset
for type in vxlan bridge wireguard; do
  for link in $(ip -br link show type $type | cut -d " " -f 1); do ip link del $link; done
done`;

/** Installs the Debian package of the current build on each host, and makes all of them managers. */
export async function startCluster(rig: Rig): Promise<readonly SystemdHost[]> {
  const archive = await readFile(await currentPackage());
  const systems = await Promise.all(
    rig.hosts.map(async (host) => {
      const system = await SystemdHost.up(host);
      await system.write("/root/skein.deb", archive);
      await system.sh(INSTALL);
      return system;
    }),
  );
  const first = systems[0]!;
  await first.sh(`skein init --advertise-addr ${first.host.address}`);
  const token = await first.sh("skein join-token -q manager");
  for (const system of systems.slice(1))
    await system.sh(`skein join --token ${token} ${first.host.address}:2377`);
  await first.sh(`skein network create -d overlay net
    ${CREATE} --name web --network net --replicas 3 --publish 8080:80 ${WEB_SERVER}
    ${CREATE} --name client --network net --mode global --stop-signal KILL --no-resolve-image ${IMAGE} sleep 86400`);
  return systems;
}

/** Uses the official image's stop signal. After SIGTERM, Postgres would wait for its clients. */
export async function createDatabase(system: SystemdHost): Promise<void> {
  const { name } = system.host;
  await importPostgres([{ socketPath: system.path("/run/docker.sock") }]);
  await system.sh(`${CREATE} --name db-${name} --constraint node.hostname==${name} --user postgres \\
    --mount src=db-${name},dst=/data --publish mode=host,published=5432,target=5432 --stop-signal INT \\
    --env NODE=${name} --env TZ=GMT --no-resolve-image ${POSTGRES_IMAGE} sh -ec '${SERVER_SCRIPT} 2>> /data/log'`);
}

export async function untilSettled(system: SystemdHost): Promise<void> {
  const isReady = async (): Promise<boolean> =>
    /^(Ready\n)+$/.test((await system.attempt("skein node ls --format '{{.Status}}'")).stdout);
  await until("all nodes are ready", isReady, { withinMs: 120_000, everyMs: 500 });
  await untilConverged(system, "skein");
}

export function containerOf(service: string): string {
  return `$(docker ps -q -f label=com.docker.swarm.service.name=${service})`;
}

/** Returns the options of a load that comes from the host's task of `client`. */
export async function fromClient(
  system: SystemdHost,
): Promise<{ namespace: string; nameserver: string }> {
  const pid = await system.sh(`docker inspect -f '{{.State.Pid}}' ${containerOf("client")}`);
  return { namespace: system.path(`/proc/${pid}/ns/net`), nameserver: "127.0.0.11" };
}
