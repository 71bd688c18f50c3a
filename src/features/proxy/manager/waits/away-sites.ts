import { OperationalError } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { generationOf } from "../../../../manager/volumes/core/confirmations.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import type { SiteStates } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { Condition } from "../../../../system/async/condition.ts";
import { Wake } from "../../../../system/async/wake.ts";
import { watchStore } from "../../../../system/async/watch-store.ts";
import { findAbsences, type SiteAbsence } from "./absences.ts";
import { pagePastOf, untilReturned, type PagePast, type ReturnDeps } from "./site-return.ts";
import { AWAY_SITES } from "../../../../manager/replicated-store/records/site-checks.ts";

/** No commit tells that an absence has become too long. */
const POLL_MS = 1000;
/** The loop rests this many times as long as its last pass took. */
const REST_FACTOR = 10;

interface Away {
  readonly absentIds: Set<string>;
  readonly past: PagePast;
  /** Present while the site is checked. */
  check?: AbortController | undefined;
}

/** Tells the proxies' nodes which sites' requests wait, during one term. */
export class AwaySites {
  readonly #deps: ReturnDeps & Pick<LeaderDeps, "log">;
  /** By the ID of the routed service. */
  readonly #away = new Map<string, Away>();
  readonly #wake = new Wake();
  readonly #changed = new Condition();
  #watchedIds: ReadonlySet<string> = new Set();
  #states: SiteStates | undefined;
  #hasEnded = false;

  constructor(deps: ReturnDeps & Pick<LeaderDeps, "log">) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    using _watch = watchStore(
      store,
      (each) => each.kind !== "task" || this.#watchedIds.has(each.object.serviceId),
      this.#wake,
    );
    try {
      while (!signal.aborted) {
        const startMs = clock.monotonicMs();
        store.view((tx) => this.#judge(tx));
        const restMs = Math.min(POLL_MS, REST_FACTOR * (clock.monotonicMs() - startMs));
        await Promise.all([this.#record(), clock.sleep(restMs, signal)]);
        await this.#wake.wait(signal, this.#away.size > 0 ? { clock, ms: POLL_MS } : undefined);
      }
    } finally {
      for (const { check } of this.#away.values()) check?.abort(ended());
      this.#hasEnded = true;
      this.#changed.changed();
    }
  }

  async *watch(signal: AbortSignal): AsyncGenerator<SiteStates> {
    let sent: SiteStates | undefined;
    while (!signal.aborted && !this.#hasEnded) {
      if (this.#states && this.#states !== sent) yield (sent = this.#states);
      else await this.#changed.wait(signal);
    }
  }

  #judge(tx: ReadTx): void {
    const sites = findAbsences(tx, this.#deps.clock.wallMs());
    this.#watchedIds = new Set(sites.flatMap(({ watched }) => watched.map(({ id }) => id)));
    for (const each of sites) this.#begin(tx, each);
    for (const [id, away] of this.#away)
      if (!away.check && !sites.some(({ site, absent }) => site.id === id && absent.length > 0))
        this.#check(id, away);
    const generations = sites
      .filter(({ site }) => LABELS.confirm.read(site.spec.annotations.labels))
      .map(({ site }) => [site.id, generationOf(volumeView(tx), site)] as const);
    const states = {
      awayIds: [...this.#away.keys()].sort(),
      generations: Object.fromEntries(generations),
    };
    if (deepEqual(states, this.#states)) return;
    this.#states = states;
    this.#changed.changed();
  }

  /** Every manager's board gives the verdict, also without a stream from the leader. */
  async #record(): Promise<void> {
    const { store } = this.#deps;
    const serviceIds = this.#states?.awayIds ?? [];
    const stored = store.view((tx) => AWAY_SITES.get(tx, "")?.serviceIds ?? []);
    if (deepEqual(serviceIds, stored)) return;
    await store.update((tx) =>
      serviceIds.length > 0 ? AWAY_SITES.put(tx, "", { serviceIds }) : AWAY_SITES.remove(tx, ""),
    );
  }

  #begin(tx: ReadTx, { site, absent }: SiteAbsence): void {
    if (absent.length === 0) return;
    const away = this.#away.get(site.id) ?? { absentIds: new Set(), past: pagePastOf(tx, site) };
    if (away.absentIds.size === 0) this.#deps.log.info("requests wait", { serviceId: site.id });
    this.#away.set(site.id, away);
    for (const { id } of absent) away.absentIds.add(id);
    away.check?.abort(ended());
    away.check = undefined;
  }

  #check(serviceId: string, away: Away): void {
    const { log } = this.#deps;
    const check = (away.check = new AbortController());
    void untilReturned(this.#deps, serviceId, [...away.absentIds], away.past, check.signal)
      .catch((error: unknown) => log.debug("cannot check a site", { error }))
      .then(() => {
        if (check.signal.aborted) return;
        this.#away.delete(serviceId);
        log.info("requests pass again", { serviceId });
        this.#wake.set();
      });
  }
}

function ended(): OperationalError {
  return new OperationalError("cancelled", "The check is not needed");
}
