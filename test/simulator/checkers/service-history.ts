import { assert } from "../../../src/base/assert.ts";
import type { ServiceSpec } from "../../../src/model/generated/types.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import { isLinearizable, type Operation } from "./linearizability.ts";

/** Declared size of a service, or `undefined` if it does not exist. */
export type Size = number | undefined;

/** Returns the replica count, a job's total completions, or 0 for a global service. */
export function sizeOf(spec: ServiceSpec | undefined): Size {
  if (spec === undefined) return undefined;
  return Number(spec.replicated?.replicas ?? spec.replicatedJob?.totalCompletions ?? 0);
}

export type Request =
  { readonly kind: "create" | "change"; readonly size: number } | { readonly kind: "remove" };

type ServiceOperation = Operation<Size>;

/** Callbacks that record a request's outcome. If neither is called, the outcome is unknown. */
export interface Call {
  readonly done: () => void;
  /** The request definitely had no effect. */
  readonly refused: () => void;
}

/**
 * Records all requests and responses per service. They must be linearizable and end in the stored
 * state: no acknowledged write is lost, and no rejected write takes effect.
 */
export class ServiceHistory {
  readonly #operations = new Map<string, Set<ServiceOperation>>();
  #now = 0;
  #count = 0;

  /** Names of all services that appear in the history. */
  get names(): readonly string[] {
    return [...this.#operations.keys()];
  }

  /** Number of recorded writes and reads. */
  get size(): number {
    return this.#count;
  }

  ask(name: string, request: Request): Call {
    const operations = this.#operationsOf(name);
    const calledAt = this.#now++;
    const base = { name: describe(request), calledAt, apply: effectOf(request) };
    const unknown: ServiceOperation = { ...base, answeredAt: undefined };
    operations.add(unknown);
    this.#count++;
    return {
      done: () => {
        operations.delete(unknown);
        operations.add({ ...base, answeredAt: this.#now++ });
      },
      refused: () => void operations.delete(unknown),
    };
  }

  /**
   * Records a read. As in Swarm, a deposed leader may answer from memory, so a read may be stale.
   * It must still show a state that once existed.
   */
  saw(name: string, size: Size): void {
    this.#recordRead(name, size, 0);
  }

  /** Checks the history against the store of a stable leader. */
  check(tx: ReadTx): void {
    for (const [name, operations] of this.#operations) {
      const size = sizeOf(tx.services.byName(name)?.spec);
      const last = read(size, this.#now, this.#now);
      assert(
        isLinearizable<Size>(undefined, [...operations, last]),
        `Service ${name}: no order explains ${[...operations, last].map(formatOperation).join("; ")}`,
      );
    }
  }

  #recordRead(name: string, size: Size, calledAt: number): void {
    const operations = this.#operationsOf(name);
    const answeredAt = this.#now++;
    this.#count++;
    operations.add(read(size, calledAt, answeredAt));
  }

  #operationsOf(name: string): Set<ServiceOperation> {
    let operations = this.#operations.get(name);
    if (operations === undefined) {
      operations = new Set();
      this.#operations.set(name, operations);
    }
    return operations;
  }
}

function effectOf(request: Request): ServiceOperation["apply"] {
  switch (request.kind) {
    case "create":
      return (state) => (state === undefined ? { state: request.size } : undefined);
    case "change":
      return (state) => (state === undefined ? undefined : { state: request.size });
    case "remove":
      return (state) => (state === undefined ? undefined : { state: undefined });
  }
}

function read(size: Size, calledAt: number, answeredAt: number): ServiceOperation {
  const apply: ServiceOperation["apply"] = (state) => (state === size ? { state } : undefined);
  return { name: `saw ${size ?? "none"}`, isRead: true, calledAt, answeredAt, apply };
}

function describe(request: Request): string {
  return request.kind === "remove" ? "remove" : `${request.kind} ${request.size}`;
}

function formatOperation({ name, calledAt, answeredAt }: ServiceOperation): string {
  return `${name} [${calledAt}, ${answeredAt ?? "unknown"}]`;
}
