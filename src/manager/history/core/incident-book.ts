import { deepEqual } from "../../../base/object/deep-equal.ts";
import { shortened } from "../../../base/text.ts";
import { makeIncident, type Incident } from "../../../model/generated/types.ts";
import { EVENTS_KEPT_MS } from "./retention.ts";

export type IncidentKind =
  "host" | "sick-host" | "release" | "service" | "managers" | "maintenance";

/** These two apply to each kind, so that failing services cannot displace the hosts' incidents. */
const MAX_INCIDENTS = 100;
const MAX_PER_MINUTE = 20;
const MAX_STEPS = 30;
/** Of outages, sites and volumes in one incident. */
export const MAX_LISTED = 50;
const MAX_TEXT_CHARS = 240;

export interface IncidentChanges {
  readonly written: readonly Incident[];
  readonly removedIds: readonly string[];
}

/** The leader's copy of the incidents, with their limits and their unwritten changes. */
export class IncidentBook {
  readonly #incidents: Map<string, Incident>;
  readonly #changedIds = new Set<string>();

  constructor(stored: readonly Incident[]) {
    this.#incidents = new Map(stored.map((each) => [each.id, each]));
  }

  /** Oldest first. */
  filter(matches: (incident: Incident) => boolean): readonly Incident[] {
    return [...this.#incidents.values()].filter(matches);
  }

  latest(matches: (incident: Incident) => boolean): Incident | undefined {
    return this.filter(matches).at(-1);
  }

  /** Returns undefined if too many have begun at about that time. */
  open(kind: IncidentKind, subjectId: string, atMs: number, cause: string): Incident | undefined {
    const startMs = Math.max(1, Math.round(atMs));
    const id = `${startMs.toString(36)}${subjectId.slice(0, 8)}`;
    const alike = this.filter((each) => each.kind === kind);
    if (alike.filter((each) => Math.abs(each.startMs - startMs) < 60_000).length >= MAX_PER_MINUTE)
      return undefined;
    if (!this.#incidents.has(id)) this.#incidents.set(id, makeIncident({ id, startMs, subjectId }));
    this.change(id, () => ({ kind, cause, isClosed: false }));
    return this.#incidents.get(id);
  }

  change(id: string, change: (incident: Incident) => Partial<Incident>): void {
    const before = this.#incidents.get(id);
    const after = before && withinLimits({ ...before, ...change(before) });
    if (!after || deepEqual(before, after)) return;
    this.#incidents.set(id, after);
    this.#changedIds.add(id);
  }

  /** Adds a step, unless the incident has one with that text. */
  note(id: string, atMs: number, fullText: string): void {
    const text = printable(fullText);
    this.change(id, ({ steps }) =>
      steps.some((each) => each.text === text)
        ? {}
        : { steps: [...steps, { atMs: Math.round(atMs), text }].sort((a, b) => a.atMs - b.atMs) },
    );
  }

  remove(id: string): void {
    if (this.#incidents.delete(id)) this.#changedIds.add(id);
  }

  /** Old incidents are removed only along with a change, so an idle cluster writes nothing. */
  takeChanges(nowMs: number): IncidentChanges {
    if (this.#changedIds.size > 0) this.#trim(nowMs);
    const ids = [...this.#changedIds];
    this.#changedIds.clear();
    return {
      written: ids.flatMap((id) => this.#incidents.get(id) ?? []),
      removedIds: ids.filter((id) => !this.#incidents.has(id)),
    };
  }

  #trim(nowMs: number): void {
    for (const { id } of this.filter(({ endMs }) => endMs > 0 && nowMs - endMs > EVENTS_KEPT_MS))
      this.remove(id);
    for (const alike of Map.groupBy([...this.#incidents.values()], ({ kind }) => kind).values()) {
      // The subject with the most incidents loses its oldest.
      const ranked = [...Map.groupBy(alike, ({ subjectId }) => subjectId).values()]
        .flatMap((own) => own.map((each, at) => ({ each, rank: each.endMs && own.length - at })))
        .sort((a, b) => a.rank - b.rank || b.each.startMs - a.each.startMs);
      for (const { each } of ranked.slice(MAX_INCIDENTS)) this.remove(each.id);
    }
  }
}

function withinLimits(incident: Incident): Incident {
  const { cause, steps, sites, outages, lostWrites } = incident;
  return {
    ...incident,
    cause: printable(cause),
    steps: steps.toSpliced(MAX_STEPS / 2, steps.length - MAX_STEPS),
    sites: [...new Set(sites.map(printable))].slice(0, MAX_LISTED),
    outages: outages.slice(0, MAX_LISTED),
    lostWrites: lostWrites.slice(0, MAX_LISTED),
  };
}

function printable(text: string): string {
  return shortened(text, MAX_TEXT_CHARS).replace(/\p{C}/gu, " ");
}
