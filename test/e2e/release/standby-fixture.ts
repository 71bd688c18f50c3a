import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";
import { prepareProjectHost, type ProjectFacts } from "./project-fixture.ts";

export const STANDBY_FIXTURE = "test/fixtures/state/fifth-release.tar.gz";
export const WORKER_ADDRESS = "192.0.2.2";

/** The contents of `h1/facts.json` in the fixture. */
export interface StandbyFacts extends Pick<ProjectFacts, "answers"> {
  /** Output of `LIST_FILES` on the home. */
  readonly files: string;
}

/** Lists the files of both volumes in the container of `db`. */
export const LIST_FILES = `find /data /more | sort | xargs stat -c '%N %f %u:%g %h'
  find /data /more -type f | sort | xargs sha256sum`;

export async function prepareStandbyHosts(manager: Host, worker: Host): Promise<void> {
  await Promise.all([prepareProjectHost(manager), prepareProjectHost(worker, WORKER_ADDRESS)]);
}

/** Runs a script in the container of `db`, once that runs on the daemon's host. */
export async function inDatabase({ host }: Daemon, script: string): Promise<string> {
  const ids = () => host.containerIds({ label: ["com.docker.swarm.service.name=shop_db"] });
  await until(`db runs on ${host.name}`, async () => (await ids()).length > 0, PATIENCE);
  return host.docker("exec", ...(await ids()), "/busybox", "sh", "-ec", script);
}
