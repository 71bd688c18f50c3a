import { OperationalError } from "../../base/errors.ts";
import { STALL_TOLERANT, withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import type { Channel } from "../../system/rpc.ts";
import type { Member } from "../membership/member.ts";

const TIMEOUT_MS = 4000;

/** Asks the nearest manager, and all others at once if that one is older or does not answer. */
export async function askManagers<T>(
  clock: Clock,
  member: Member,
  call: (channel: Channel, signal: AbortSignal) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const ask = (channel: Channel): Promise<T> =>
    withDeadline(clock, TIMEOUT_MS, signal, (inner) => call(channel, inner), STALL_TOLERANT);
  const nearest = member.manager?.agentChannel() ?? (member.hasSession && member.sessionChannel);
  const answer = nearest && (await ask(nearest).catch(() => undefined));
  if (answer) return answer;
  signal.throwIfAborted();
  const channels = otherManagers(member).map((address) => member.agentDialer.certified(address));
  try {
    return await Promise.any(channels.map(ask));
  } catch (cause) {
    throw new OperationalError("unavailable", "No manager that keeps images answers", { cause });
  } finally {
    for (const channel of channels) channel.close();
  }
}

export function otherManagers({ knownManagers, state }: Member): readonly string[] {
  const addresses = knownManagers.length > 0 ? knownManagers : state.managers;
  return [...new Set(addresses)].filter((address) => address !== state.advertiseAddress);
}
