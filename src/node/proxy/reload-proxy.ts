import { text } from "node:stream/consumers";
import type { Task } from "../../model/generated/types.ts";
import { configIdOf, keptNetworks, reloadReportOf } from "../../model/proxy/reload.ts";
import { fileMounts } from "../../model/task/task-file.ts";
import { hasProcess } from "../../worker/engine/container-process.ts";
import type { DockerOptions, ProxyReload } from "../../worker/engine/docker/docker-options.ts";
import { containerSpecOf } from "../../worker/engine/engine.ts";
import { nsenterPrefix } from "../../worker/network/kernel/namespaces.ts";
import type { Run } from "../../worker/network/kernel/programs.ts";
import { canReload } from "../../features/proxy/core/plan/caddy-reload.ts";
import { loadConfig, type LoadDeps } from "./load-config.ts";
import { bareAddress } from "../../worker/overlay/addresses.ts";
import { OperationalError } from "../../base/errors.ts";

/** Time for the requests in progress on a network that no route uses any more. */
const LEAVE_GRACE_MS = 5000;
const POLL_MS = 250;

interface Deps extends LoadDeps, Pick<DockerOptions, "onStarted"> {
  readonly run: Run;
}

/** See `Engine.reload`. */
export async function reloadProxy(
  deps: Deps,
  reload: ProxyReload,
  signal: AbortSignal,
): Promise<boolean> {
  const { task, config, container, http, networks, files } = reload;
  const isFirst = reloadReportOf(task.status) === undefined;
  if (hasProcess(container) !== true) return false;
  if (isFirst && !canReload(await readVersion(reload, signal))) return false;
  const kept = { ...task, networks: keptNetworks(task) };
  if (!isFirst) {
    await networks.join(container.id, await networks.joinedBy(kept, signal), signal);
    await deps.onStarted?.(container.id, signal);
  }
  const id = configIdOf(task.spec) ?? "";
  const index = fileMounts(containerSpecOf(task)).findIndex(({ objectId }) => objectId === id);
  const submit = async (contents: string): Promise<void> => {
    await files.overwrite(task.id, String(index), contents);
    const path = `/containers/${container.id}/kill?signal=SIGUSR1`;
    await http.call({ method: "POST", path }, signal);
  };
  const { pid } = container.status.container;
  await loadConfig(deps, { pid, submit }, { id, text: new TextDecoder().decode(config) }, signal);
  if (!isFirst) await leaveOthers(deps, reload, kept, signal);
  return true;
}

async function readVersion({ http, container }: ProxyReload, signal: AbortSignal): Promise<string> {
  const body = { Cmd: ["caddy", "version"], AttachStdout: true, Tty: true };
  const exec = await http.call(
    { method: "POST", path: `/containers/${container.id}/exec`, body },
    signal,
  );
  const path = `/exec/${exec.at("Id").text()}/start`;
  return text(await http.bytes({ method: "POST", path, body: { Tty: true } }, signal));
}

async function leaveOthers(
  { clock, run }: Deps,
  { container, networks }: ProxyReload,
  kept: Task,
  signal: AbortSignal,
): Promise<void> {
  const { places = [] } = (await networks.container(container.id, signal)) ?? {};
  const engineIds = await networks.ids(signal);
  const ss = [...(await nsenterPrefix({ pid: container.status.container.pid })), "ss", "-Htn"];
  const endMs = clock.monotonicMs() + LEAVE_GRACE_MS;
  for (const { networkId, addresses } of places) {
    const wanted = kept.networks.find(({ network }) => network.id === networkId);
    // A restored backup can hold an earlier address.
    if (wanted?.addresses.some((each) => addresses.includes(bareAddress(each))) === false)
      throw new OperationalError(
        "failedPrecondition",
        `its address on network ${networkId} has changed`,
      );
    if (wanted) continue;
    for (const address of addresses) {
      const filter = ["state", "established", "src", `[${address}]`];
      while (
        clock.monotonicMs() < endMs &&
        (await run([...ss, ...filter], "", signal)).stdout !== ""
      )
        await clock.sleep(POLL_MS, signal);
      // Without their interface, the remaining connections would hang for minutes.
      await run([...ss, "-K", ...filter], "", signal);
    }
    await networks.endpoints.disconnect(container.id, engineIds.get(networkId) ?? "", signal);
  }
}
