import { createReadStream } from "node:fs";
import { text } from "node:stream/consumers";
import { OperationalError, errnoOf, messageOf } from "../../base/errors.ts";
import type { Context } from "../../system/context.ts";
import type { Kernel } from "../../worker/network/kernel/kernel.ts";
import { tableScript } from "../../worker/overlay/firewall/table-script.ts";
import {
  STEERING_TABLE,
  chooseOwnPorts,
  ownPortsIn,
  reloadableConfig,
  steeringRules,
} from "../../features/proxy/core/plan/caddy-reload.ts";
import { TALLY_PATH, countingConfig } from "../../features/proxy/core/plan/caddy-counting.ts";
import { groupedConfig } from "../../features/proxy/core/plan/caddy-groups.ts";
import { waitingConfig } from "../../features/proxy/core/waits/caddy-waiting.ts";
import { WAIT_DIRECTORY } from "../../features/proxy/core/waits/protocol.ts";

const POLL_MS = 25;
/** Caddy reports a rejected configuration only in its log. */
const LOAD_LIMIT_MS = 15_000;
/** The kernel lists listeners first, and then every connection. */
const LISTENERS_BYTES = 4000;

export interface RunningCaddy {
  readonly pid: number;
  /** Replaces the contents of the configuration file, and sends SIGUSR1. */
  submit(config: string): Promise<void>;
}

export interface LoadDeps extends Pick<Context, "clock" | "log"> {
  readonly kernel: Pick<Kernel, "runRules">;
}

/** Resolves once only this configuration accepts requests. */
export async function loadConfig(
  { clock, log, kernel }: LoadDeps,
  caddy: RunningCaddy,
  config: { readonly id: string; readonly text: string },
  signal: AbortSignal,
): Promise<void> {
  const { pid } = caddy;
  const endMs = clock.monotonicMs() + LOAD_LIMIT_MS;
  const untilPorts = async (isDone: (open: readonly number[]) => boolean): Promise<void> => {
    while (!isDone(await readOwnPorts(pid))) {
      if (clock.monotonicMs() > endMs)
        throw new OperationalError("deadlineExceeded", "Caddy did not load the configuration");
      await clock.sleep(POLL_MS, signal);
      signal.throwIfAborted();
    }
  };
  const earlier = await readOwnPorts(pid);
  const own = chooseOwnPorts(config.id, earlier);
  const hasOwn = (open: readonly number[]): boolean =>
    open.includes(own.http) && open.includes(own.https);
  const waiting = waitingConfig(config.text, WAIT_DIRECTORY);
  await caddy.submit(reloadableConfig(groupedConfig(countingConfig(waiting, TALLY_PATH)), own));
  await untilPorts(hasOwn);
  if (earlier.length === 0) return;
  await kernel
    .runRules({ pid }, tableScript(STEERING_TABLE, steeringRules(own)), signal)
    .catch((error: unknown) =>
      log.warn("cannot steer connections during a reload", { reason: messageOf(error) }),
    );
  await untilPorts((open) => hasOwn(open) && open.length === 2);
}

async function readOwnPorts(pid: number): Promise<readonly number[]> {
  const read = (name: string): Promise<string> =>
    text(createReadStream(`/proc/${pid}/net/${name}`, { end: LISTENERS_BYTES }));
  const ipv6 = await read("tcp6").catch((error: unknown) => {
    if (errnoOf(error) === "ENOENT") return "";
    throw error;
  });
  return ownPortsIn(ipv6 + (await read("tcp")));
}
