import { Condition } from "../../../system/async/condition.ts";
import type { Clock } from "../../../system/clock.ts";

/** Head start of each host after the first, and the time in which a daemon should reach its leader. */
const NEXT_MS = 1_000;
/** The last wait for a better host, if one answers but has no leader. */
const LAST_MS = 2_000;
/** The first host may be asking for a password. Source: sshd, LoginGraceTime. */
const PROMPT_MS = 120_000;
/** The wait for the other hosts once the first has failed. */
const GIVE_UP_MS = 30_000;

/** The progress of a login. */
export interface Attempt {
  /** Set if the daemon may be used. */
  readonly identity: object | undefined;
  /** Set if it also has a leader. */
  readonly view: object | undefined;
  readonly isFinished: boolean;
}

export interface Race<T extends Attempt> {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly hosts: readonly string[];
  /** The time for which only the first host is tried, unless it fails sooner. */
  readonly headStartMs: number;
  readonly start: (host: string, onChange: () => void) => T;
}

/**
 * Tries the hosts in order, and overlaps slow attempts. Returns the first one with a leader, or else
 * the first that may be used. The caller closes the others.
 */
export async function chooseManager<T extends Attempt>(race: Race<T>): Promise<T | undefined> {
  const { clock, signal, hosts, headStartMs, start } = race;
  const progress = new Condition();
  const attempts: T[] = [];
  const best = (): T | undefined => attempts.find(({ view }) => view);
  const usable = (): T | undefined => attempts.find(({ identity }) => identity);
  const areFinished = (): boolean => attempts.every(({ isFinished }) => isFinished);
  const until = (isDone: () => boolean, ms: number): Promise<boolean> =>
    progress.within(() => best() !== undefined || isDone(), signal, { clock, ms });

  for (const [index, host] of hosts.entries()) {
    if (best() || signal.aborted) break;
    const attempt = start(host, () => progress.changed());
    attempts.push(attempt);
    const hasAnswered = (): boolean => attempt.isFinished || attempt.identity !== undefined;
    await until(hasAnswered, index === 0 ? headStartMs : NEXT_MS);
    if (attempt.identity) await until(() => attempt.isFinished, NEXT_MS);
  }
  await until(() => usable() !== undefined || attempts[0]?.isFinished !== false, PROMPT_MS);
  await until(() => usable() !== undefined || areFinished(), GIVE_UP_MS);
  if (usable()) await until(areFinished, hosts.length > 1 ? LAST_MS : NEXT_MS);
  return signal.aborted ? undefined : (best() ?? usable());
}
