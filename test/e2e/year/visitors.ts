import { Agent } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { messageOf } from "../../../src/base/errors.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { chance } from "../../support/random.ts";
import { send, type Answer, type Target } from "../proxy/client.ts";
import { isServed } from "./costs.ts";
import { SITES, uploadOf, type Stock, type Visit } from "./evidence.ts";

const PATIENCE_MS = 60_000;
const MAX_LATE_MS = 500;

interface Entrance {
  readonly name: string;
  readonly address: string;
}

interface OpenVisit {
  readonly host: string;
  readonly agent: Agent;
  readonly startMs: number;
}

/** An application, as its visitors use it. Half of them read its first page, and half send a form. */
export interface Habits {
  readonly sites: readonly string[];
  readonly meanGapMs: number;
  readonly formOf: (id: number, site: string) => Pick<Target, "path" | "headers" | "body">;
  /** Returns the release that has served the visitor, or undefined for a bad answer. */
  readonly versionOf: (answer: Answer, isOrder: boolean) => number | undefined;
}

export const SHOPPING: Habits = {
  sites: Object.values(SITES),
  meanGapMs: 250,
  formOf: (id, site) => ({
    path: `/orders/${id}`,
    body: site === SITES.uploads ? uploadOf(id) : "",
  }),
  versionOf: ({ status, text }) =>
    status === 200 && /^\d+$/.test(text) ? Number(text) : undefined,
};

/**
 * Reads pages and places orders through every host's proxy. Arrivals are a Poisson process, so a slow
 * answer delays no other visitor. No request is repeated.
 */
export class Visitors {
  /** The ledger, in the order in which the visits ended. */
  readonly visits: Visit[] = [];
  readonly #open = new Map<Promise<void>, OpenVisit>();
  readonly #entrances: readonly Entrance[];
  readonly #ca: string;
  readonly #prng: Prng;
  readonly #habits: Habits;
  #isOver = false;

  constructor(entrances: readonly Entrance[], ca: string, prng: Prng, habits = SHOPPING) {
    this.#entrances = entrances;
    this.#ca = ca;
    this.#prng = prng;
    this.#habits = habits;
    void this.#arrive();
  }

  /** Returns the ended visits that began at `startMs` or later, by their start. */
  since(startMs: number): readonly Visit[] {
    return this.visits
      .filter((visit) => visit.startMs >= startMs)
      .toSorted((left, right) => left.id - right.id);
  }

  /** True if each site's latest visit through each of `hosts` began after `startMs`, and succeeded. */
  areServed(hosts: readonly string[], startMs: number): boolean {
    const visits = this.since(startMs);
    return hosts.every((host) =>
      this.#habits.sites.every((site) => {
        const latest = visits.findLast((each) => each.host === host && each.site === site);
        return latest !== undefined && isServed(latest);
      }),
    );
  }

  /** Waits for the requests in flight. Those through `lostHosts` are abandoned, and those that `isLost` selects. */
  async finish(
    lostHosts: ReadonlySet<string>,
    isLost?: (visit: OpenVisit) => boolean,
  ): Promise<void> {
    for (const visit of this.#open.values())
      if (lostHosts.has(visit.host) || isLost?.(visit)) visit.agent.destroy();
    await Promise.all(this.#open.keys());
  }

  async readStock<T = Stock>(): Promise<T> {
    const { address } = this.#entrances[0]!;
    const answer = await send({ address, host: SITES.uploads, path: "/stock", ca: this.#ca });
    if (answer.status !== 200) throw new Error(`/stock: ${answer.status} ${answer.text}`);
    return JSON.parse(answer.text) as T;
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    for (const { agent } of this.#open.values()) agent.destroy();
  }

  async #arrive(): Promise<void> {
    const secureContext = createSecureContext({ ca: this.#ca });
    let dueMs = Date.now();
    for (let id = 1; !this.#isOver; id++) {
      const entrance = this.#prng.pick(this.#entrances);
      const agent = new Agent({ secureContext });
      const visit = this.#visit(id, entrance, agent).finally(() => this.#open.delete(visit));
      this.#open.set(visit, { host: entrance.name, agent, startMs: Date.now() });
      // Late timers must not lower the rate, and a stall of this process must not end with a crowd.
      dueMs = Math.max(dueMs, Date.now() - MAX_LATE_MS);
      dueMs += -Math.log(1 - this.#prng.unit()) * this.#habits.meanGapMs;
      await sleep(Math.max(0, dueMs - Date.now()));
    }
  }

  async #visit(id: number, { name, address }: Entrance, agent: Agent): Promise<void> {
    const { sites, formOf, versionOf } = this.#habits;
    const site = this.#prng.pick(sites);
    const isOrder = chance(this.#prng, 0.5);
    const target = { address, host: site, ca: this.#ca, agent, timeoutMs: PATIENCE_MS };
    const startMs = Date.now();
    const outcome = await send({ ...target, ...(isOrder && formOf(id, site)) }).then(
      (answer) => {
        const version = versionOf(answer, isOrder);
        if (version !== undefined) return { version };
        return { error: `${answer.status} ${answer.text.trim().slice(0, 100)}`.trim() };
      },
      (error: unknown) => ({ error: messageOf(error) }),
    );
    this.visits.push({ id, site, host: name, isOrder, startMs, endMs: Date.now(), ...outcome });
  }
}
