import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { confirmGaps } from "../../../../model/task/confirm-gaps.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import { pause } from "../../../proxy/cli/proxy-switch.ts";

/** A reload takes about a second, and new proxies a few. */
const LOAD_LIMIT_MS = 30_000;

/** Waits for the proxies' new configuration. Returns a warning if some may still pass replies on at once. */
export async function awaitHeldReplies(
  context: CommandContext,
  names: readonly string[],
  endMs: number,
): Promise<string | undefined> {
  const limitMs = Math.min(endMs, context.clock.monotonicMs() + LOAD_LIMIT_MS);
  for (;;) {
    const { State, Summary } = await readProxyStatus(context, names);
    if (State === "running") return undefined;
    if (State !== "updating" || context.clock.monotonicMs() >= limitMs)
      return `confirm takes effect only once every proxy has its configuration. ${Summary}`;
    await pause(context);
  }
}

export function gapsNote(specs: readonly ServiceSpec[]): string | undefined {
  const gaps = confirmGaps(specs.map((spec) => serviceSpec.read(spec, "")));
  return gaps.length > 0 ? `confirm does not cover ${gaps.join("; ")}.` : undefined;
}
