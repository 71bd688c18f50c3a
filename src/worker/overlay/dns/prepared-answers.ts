import { Prng } from "../../../base/prng.ts";
import { answerFrom } from "./dns-answers.ts";
import {
  ResponseCode,
  encodeRecords,
  writeEncoded,
  type DnsRecord,
  type Query,
} from "./dns-message.ts";
import type { OverlayNames } from "./overlay-names.ts";
import type { ReplicaInterface } from "../balancing/replica-rules.ts";

/** Limit of answers plus their records. All are dropped when it is reached. */
const MAX_SIZE = 16_384;

/** The properties of a client that decide how names resolve for it. */
export interface NameScope {
  /** In search order. */
  readonly networkIds: readonly string[];
  readonly stack?: string | undefined;
  /** Set only for the task of a project. */
  readonly ownTaskId?: string | undefined;
  /** The client knows itself by these addresses instead of its task's. */
  readonly replicas?: readonly ReplicaInterface[];
}

export interface PreparedAnswer {
  /** Addresses in the records. */
  readonly addresses: readonly string[];
  /** True if the name has neither these records nor any address, as while its tasks start. */
  readonly isVacant: boolean;
  /** Encodes a response of at most `limit` bytes. Each call starts with the next record. */
  respond(query: Query, limit: number): Uint8Array;
}

/** Keeps the encoded records of cluster names from their first query until the names change. */
export class PreparedAnswers {
  readonly #answers = new Map<string, PreparedAnswer>();
  readonly #prng = new Prng(0);
  #size = 0;
  #names: OverlayNames | undefined;
  #version = 0;

  /** Number of answers plus their records. */
  get size(): number {
    return this.#size;
  }

  /** Returns undefined if the name is not on the client's networks. */
  find(names: OverlayNames, scope: NameScope, query: Query): PreparedAnswer | undefined {
    const { name, type, recordClass } = query;
    if (recordClass !== 1) return undefined;
    if (names !== this.#names || names.version !== this.#version || this.#size >= MAX_SIZE) {
      this.#answers.clear();
      [this.#names, this.#version, this.#size] = [names, names.version, 0];
    }
    // Names and stacks can contain any separator.
    const key = `${scope.networkIds.join()} ${scope.ownTaskId ?? ""} ${scope.replicas?.[0]?.taskAddress ?? ""} ${type} ${name.length} ${name}${scope.stack ?? ""}`;
    return this.#answers.get(key) ?? this.#prepare(key, names, scope, query);
  }

  #prepare(
    key: string,
    names: OverlayNames,
    { networkIds, stack, ownTaskId, replicas = [] }: NameScope,
    { name, type }: Query,
  ): PreparedAnswer | undefined {
    const records = answerFrom(names, networkIds, { name, type }, 0, stack, ownTaskId)?.map(
      (record) => withReplicaAddress(record, replicas),
    );
    if (records === undefined) return undefined;
    const encoded = encodeRecords(records, name);
    // With a fixed start, frequent changes would favour the first record.
    let rotation = this.#prng.below(encoded.length || 1);
    const answer: PreparedAnswer = {
      addresses: records.flatMap((record) => (record.type === "address" ? record.address : [])),
      isVacant:
        records.length === 0 && !names.find(networkIds, name, stack, ownTaskId)?.addresses.length,
      respond: (query, limit) => writeEncoded(query, ResponseCode.OK, encoded, limit, rotation++),
    };
    this.#answers.set(key, answer);
    this.#size += 1 + records.length;
    return answer;
  }
}

function withReplicaAddress(record: DnsRecord, replicas: readonly ReplicaInterface[]): DnsRecord {
  if (record.type !== "address") return record;
  const replica = replicas.find(({ taskAddress }) => taskAddress === record.address);
  return replica ? { ...record, address: replica.address } : record;
}
