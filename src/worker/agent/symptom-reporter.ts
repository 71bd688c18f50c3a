import { readSymptoms, type Symptom, type SymptomSink } from "../../model/node/symptoms.ts";
import { HeartbeatExtensionCodec } from "../../wire/generated/codecs.ts";

/** Keeps this node's symptoms in memory, so that reporting them needs neither a disk nor the engine. */
export class SymptomReporter implements SymptomSink {
  readonly #bySource = new Map<string, readonly Symptom[]>();

  get current(): readonly Symptom[] {
    return readSymptoms([...this.#bySource.values()].flat());
  }

  /** The fields to append to a heartbeat, which managers of earlier releases forward or ignore. */
  get extension(): Uint8Array | undefined {
    const symptoms = this.current.map((each) => ({ peerIds: [], ...each }));
    return symptoms.length > 0 ? HeartbeatExtensionCodec.encode({ symptoms }) : undefined;
  }

  set(source: string, symptoms: readonly Symptom[]): void {
    this.#bySource.set(source, symptoms);
  }
}
