import {
  makeDiscreteGenericResource,
  makeGenericResource,
  makeNamedGenericResource,
  type GenericResource,
} from "../model/generated/types.ts";

interface NamedKind {
  readonly all: readonly string[];
  readonly taken: Set<string>;
}

/**
 * A node's resources of kinds that only its operator knows: counted (`ssd=4`) or each with a name
 * (`gpu=UUID1,UUID2`). Tasks reserve a number of units, which are assigned in the order described, or a
 * unit by its name.
 * Source: swarmkit api/genericresource.
 */
export class GenericPool {
  readonly #named = new Map<string, NamedKind>();
  readonly #counted = new Map<string, number>();

  constructor(advertised: readonly GenericResource[]) {
    for (const { namedResourceSpec: named, discreteResourceSpec: counted } of advertised) {
      if (named) {
        const all = this.#named.get(named.kind)?.all ?? [];
        this.#named.set(named.kind, { all: [...all, named.value], taken: new Set() });
      }
      if (counted) this.#add(counted.kind, Number(counted.value));
    }
  }

  /** How many of `kind` are free, apart from those that `wanted` names. */
  freeCount(kind: string, requested: readonly GenericResource[]): number {
    const named = this.#named.get(kind);
    if (!named) return this.#countOf(kind);
    const byName = requested.filter(
      ({ namedResourceSpec: unit }) => unit?.kind === kind && this.isFree(kind, unit.value),
    );
    return named.all.length - named.taken.size - byName.length;
  }

  covers(requested: readonly GenericResource[]): boolean {
    return requested.every(({ discreteResourceSpec: counted, namedResourceSpec: named }) => {
      if (named) return this.isFree(named.kind, named.value);
      return counted === undefined || this.freeCount(counted.kind, requested) >= counted.value;
    });
  }

  /** Whether the node has this unit and no task holds it. */
  isFree(kind: string, name: string): boolean {
    const named = this.#named.get(kind);
    return named !== undefined && named.all.includes(name) && !named.taken.has(name);
  }

  /** Takes what is wanted, which must be covered; gives what it was in detail. */
  claim(requested: readonly GenericResource[]): readonly GenericResource[] {
    if (requested.length === 0) return requested;
    // Units reserved by name first, so that none of them is chosen for a number of units.
    const byName = requested.filter((one) => one.namedResourceSpec !== undefined);
    this.take(byName);
    const chosen = requested.flatMap((one) => this.#choose(one));
    this.take(chosen);
    return [...byName, ...chosen];
  }

  /** Takes exactly these, whether or not the node still has them. */
  take(assigned: readonly GenericResource[]): void {
    for (const { namedResourceSpec: named, discreteResourceSpec: counted } of assigned) {
      if (named) this.#named.get(named.kind)?.taken.add(named.value);
      if (counted) this.#add(counted.kind, -Number(counted.value));
    }
  }

  release(assigned: readonly GenericResource[]): void {
    for (const { namedResourceSpec: named, discreteResourceSpec: counted } of assigned) {
      if (named) this.#named.get(named.kind)?.taken.delete(named.value);
      if (counted) this.#add(counted.kind, Number(counted.value));
    }
  }

  #add(kind: string, count: number): void {
    this.#counted.set(kind, this.#countOf(kind) + count);
  }

  #choose(requested: GenericResource): readonly GenericResource[] {
    const counted = requested.discreteResourceSpec;
    if (!counted) return [];
    const named = this.#named.get(counted.kind);
    if (!named) {
      const { kind, value } = counted;
      return [
        makeGenericResource({ discreteResourceSpec: makeDiscreteGenericResource({ kind, value }) }),
      ];
    }
    const free = named.all
      .filter((value) => !named.taken.has(value))
      .slice(0, Number(counted.value));
    return free.map((value) =>
      makeGenericResource({
        namedResourceSpec: makeNamedGenericResource({ kind: counted.kind, value }),
      }),
    );
  }

  #countOf(kind: string): number {
    return this.#counted.get(kind) ?? 0;
  }
}
