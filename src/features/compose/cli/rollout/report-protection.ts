import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { GATE_SETUP_MS } from "../../../../model/status/standby-status.ts";
import { isAnchor } from "../../../../model/task/named-volumes.ts";
import { isStandbyMode } from "../../../../model/task/pool-mode.ts";
import {
  followProtection,
  poolModesOf,
  unlessUnknown,
} from "../../../volumes/cli/await-protection.ts";
import { homeOf, listVolumes } from "../../../volumes/cli/volume-client.ts";
import { lossSummary, splitNote } from "../../core/up/loss-summary.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { awaitHeldReplies, gapsNote } from "./report-confirm.ts";
import { holdsReplies } from "../../../../model/task/confirm-gaps.ts";

/** The leader refreshes its records every second. */
const REFRESH_MS = 1_000;

/**
 * Waits until the project's volumes have their pool and first copy, or until the monotonic `endMs`. Call it
 * without the project's lock, so that a long copy blocks no other deployment.
 */
export async function reportProtection(
  context: CommandContext,
  stack: string,
  endMs: number,
): Promise<void> {
  await unlessUnknown(context, () => report(context, stack, endMs));
}

async function report(context: CommandContext, stack: string, endMs: number): Promise<void> {
  const { client, clock, interrupt, stdout, stderr } = context;
  const specs = (await listStackObjects<Service>(client, "services", stack)).map(
    ({ Spec: spec }) => spec,
  );
  const modes = poolModesOf(specs);
  const { volumes, awaited } = await followProtection(context, modes, { endMs });
  if (![...modes.values()].some(isStandbyMode)) return;
  const isOwn = (each: VolumeSummary): boolean =>
    homeOf(each)?.role === "home" &&
    !isAnchor(each.name) &&
    specs.some(({ Name: name = "" }) => each.services.includes(name));
  const limitMs = Math.min(endMs, clock.monotonicMs() + GATE_SETUP_MS);
  let own = volumes.filter(isOwn);
  // The gates follow a start and the first copy, and shorten the wait of a failover.
  for (
    let isFresh = awaited.length > 0;
    own.some(({ standby }) => standby?.copiedMs && (isFresh || standby.awaitsGate)) &&
    clock.monotonicMs() < limitMs;
    isFresh = false
  ) {
    await clock.sleep(REFRESH_MS, interrupt);
    own = (await listVolumes(client)).filter(isOwn);
  }
  const problems = new Map(
    own.flatMap(({ standby }) =>
      standby?.copiedMs && standby.problem ? [[standby.volumes[0], standby.problem] as const] : [],
    ),
  );
  const confirming = specs.flatMap(({ Name = "", Labels }) => (holdsReplies(Labels) ? Name : []));
  const isAsked = confirming.length > 0;
  const unloaded = isAsked ? await awaitHeldReplies(context, confirming, endMs) : undefined;
  for (const text of [...problems.values(), unloaded])
    if (text) stderr.write(`WARNING: ${escapeControls(text)}\n`);
  const summary = lossSummary(own, { confirms: isAsked && unloaded === undefined });
  for (const line of [splitNote(own), summary, isAsked && gapsNote(specs)])
    if (line) stdout.write(`${escapeControls(line)}\n`);
}
