import { deepEqual } from "../../base/object/deep-equal.ts";
import { readSymptoms, type Symptom, type SymptomSink } from "../../model/node/symptoms.ts";

/** Keeps this node's symptoms in memory, so that reporting them needs neither a disk nor the engine. */
export class SymptomReporter implements SymptomSink {
  readonly #bySource = new Map<string, readonly Symptom[]>();

  get current(): readonly Symptom[] {
    return readSymptoms([...this.#bySource.values()].flat());
  }

  set(source: string, symptoms: readonly Symptom[]): void {
    if (deepEqual(this.#bySource.get(source) ?? [], symptoms)) return;
    this.#bySource.set(source, symptoms);
  }
}
