// A symptom is a fault of a host that still sends heartbeats. Nodes report theirs to the leader,
// which turns them into findings (findings.ts).

import { isRecord } from "../../base/object/is-record.ts";
import { shortened } from "../../base/text.ts";

interface SymptomRule {
  /** A node's check of itself, its probes of paths, its probes of a down node, or what only the leader sees. */
  readonly source: "check" | "path" | "peer" | "leader";
  /** False if it is only reported, and never makes a node unfit. */
  readonly disables: boolean;
  /** False if running tasks are unaffected, and so stay on the unfit node. */
  readonly harmsTasks: boolean;
}

// prettier-ignore
export const SYMPTOMS = {
  diskHangs:    { source: "check",  disables: true,  harmsTasks: true  },
  diskReadOnly: { source: "check",  disables: true,  harmsTasks: true  },
  diskErrors:   { source: "check",  disables: true,  harmsTasks: true  },
  diskNoInodes: { source: "check",  disables: true,  harmsTasks: true  },
  diskFull:     { source: "check",  disables: false, harmsTasks: false },
  poolHangs:    { source: "check",  disables: true,  harmsTasks: true  },
  poolFails:    { source: "check",  disables: true,  harmsTasks: true  },
  engineHangs:  { source: "check",  disables: true,  harmsTasks: true  },
  runtimeHangs: { source: "check",  disables: true,  harmsTasks: true  },
  noForwarding: { source: "check",  disables: true,  harmsTasks: true  },
  rulesFail:    { source: "check",  disables: true,  harmsTasks: true  },
  cannotFork:   { source: "check",  disables: true,  harmsTasks: true  },
  outOfMemory:  { source: "check",  disables: false, harmsTasks: false },
  twin:         { source: "check",  disables: false, harmsTasks: false },
  pathBlocked:  { source: "path",   disables: true,  harmsTasks: true  },
  pathSmall:    { source: "path",   disables: true,  harmsTasks: true  },
  pathLossy:    { source: "path",   disables: true,  harmsTasks: true  },
  cutOff:       { source: "peer",   disables: false, harmsTasks: false },
  flaps:        { source: "leader", disables: true,  harmsTasks: true  },
  startsFail:   { source: "leader", disables: true,  harmsTasks: false },
} as const satisfies Readonly<Record<string, SymptomRule>>;

export type SymptomKind = keyof typeof SYMPTOMS;

/** Each change is a write to the store, so the texts contain no durations or counters. */
export interface Symptom {
  readonly kind: SymptomKind;
  /** A disk's path, a pool's volume, a port such as "UDP 4789", a service, or "". */
  readonly subject: string;
  /** An error message, the container of a twin, or "". */
  readonly detail: string;
  /** The nodes at the other end of a faulty path, or those that are cut off. */
  readonly peerIds?: readonly string[];
}

/** Collects a node's symptoms for the leader, which acts within seconds. */
export interface SymptomSink {
  /** Replaces the symptoms of one source. Cheap if they are unchanged. */
  set(source: string, symptoms: readonly Symptom[]): void;
}

const MAX_SYMPTOMS = 8;
const MAX_PEERS = 32;
const MAX_TEXT_CHARS = 200;
const NODE_ID = /^[\w-]{1,64}$/;

/** Reads untrusted values within the limits. Omits invalid ones, and the kinds of later releases. */
export function readSymptoms(values: unknown): readonly Symptom[] {
  if (!Array.isArray(values)) return [];
  return values
    .flatMap((value) => readSymptom(value) ?? [])
    .sort((a, b) => Number(SYMPTOMS[b.kind].disables) - Number(SYMPTOMS[a.kind].disables))
    .slice(0, MAX_SYMPTOMS);
}

function readSymptom(value: unknown): Symptom | undefined {
  if (!isRecord(value)) return undefined;
  const { kind, subject, detail, peerIds } = value;
  if (!isKind(kind)) return undefined;
  const symptom = { kind, subject: printable(subject), detail: printable(detail) };
  if (!["path", "peer"].includes(SYMPTOMS[kind].source)) return symptom;
  const ids = Array.isArray(peerIds) ? peerIds.slice(0, MAX_PEERS).filter(isNodeId) : [];
  return { ...symptom, peerIds: [...new Set(ids)].sort() };
}

function isKind(value: unknown): value is SymptomKind {
  return typeof value === "string" && Object.hasOwn(SYMPTOMS, value);
}

function isNodeId(value: unknown): value is string {
  return typeof value === "string" && NODE_ID.test(value);
}

/** The texts reach the operator's terminal. */
function printable(value: unknown): string {
  return typeof value === "string" ? shortened(value, MAX_TEXT_CHARS).replace(/\p{C}/gu, " ") : "";
}
