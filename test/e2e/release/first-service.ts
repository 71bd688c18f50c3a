import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import type { FreshRoot } from "./fresh-root.ts";

/** Creates a cluster with the command `skein`, then runs, scales and removes a service. */
export async function checkFirstService(
  t: ExecutionContext,
  root: FreshRoot,
  skein = "skein",
): Promise<void> {
  const filter = "label=com.docker.swarm.service.name=web";
  const countContainers = async (): Promise<number> =>
    (await root.host.docker("ps", "-q", "--filter", filter)).split("\n").filter(Boolean).length;

  await root.sh(`${skein} init --advertise-addr ${root.host.address}`);
  await root.sh(`${skein} service create --name web --stop-signal SIGKILL ${IMAGE}`);
  t.is(await countContainers(), 1);
  await root.sh(`${skein} service scale web=2`);
  t.is(await countContainers(), 2);
  t.regex(await root.sh(`${skein} service ls --format yaml`), /Replicas: 2\/2/);
  await root.sh(`${skein} service rm web`);
  await until("the containers have stopped", async () => (await countContainers()) === 0, {
    everyMs: 250,
  });
}

/** Returns the client's and the daemon's commit from the output of `skein version`. */
export function commitsIn(output: string): string[] {
  return output.match(/(?<=Git commit: +)\w+/g) ?? [];
}
