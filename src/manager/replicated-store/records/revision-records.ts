import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  makeRevision,
  type Revision,
  type RevisionIndex,
  type Service,
  type ServiceSpec,
  type Timestamp,
} from "../../../model/generated/types.ts";
import { withAutoscaledCount } from "../../../model/labels/autoscaling.ts";
import { timestampMs } from "../../../model/time.ts";
import type { Change, ReadTx, WriteTx } from "../../store/store.ts";
import {
  RevisionIndexCodec,
  ServiceExtensionCodec,
  ServiceSpecCodec,
} from "../../../wire/generated/codecs.ts";
import { ResourceKind } from "../resources.ts";
import { withoutCredentials } from "../../../model/task/registry-credentials.ts";

/** By service id. */
export const REVISIONS = new ResourceKind("skein.v1.RevisionIndex", RevisionIndexCodec);
/** By service id and number. The newest revision has none: its spec is the service's. */
const SPECS = new ResourceKind("docker.swarmkit.v1.ServiceSpec", ServiceSpecCodec);

export const MAX_REVISIONS = 10;
/** A larger spec is not kept. Two copies must fit into one log entry with the largest service. */
export const MAX_REVISION_BYTES = 64 * 1024;

export interface FullRevision {
  readonly revision: Revision;
  readonly spec: ServiceSpec | undefined;
}

/** Services of one author share these bytes. */
let lastCreator: { readonly author: string; readonly bytes: Uint8Array } | undefined;

/** Records the first revision in a new service itself. */
export function withCreator(service: Service, author: string): Service {
  if (lastCreator?.author !== author) {
    // The copy releases the encoder's pooled buffer.
    lastCreator = {
      author,
      bytes: new Uint8Array(ServiceExtensionCodec.encode({ creator: author })),
    };
  }
  return Object.assign({}, service, { unknownFields: lastCreator.bytes });
}

function firstIndexOf({ unknownFields, meta }: Service): RevisionIndex | undefined {
  const author = unknownFields ? ServiceExtensionCodec.decode(unknownFields).creator : "";
  if (author === "") return undefined;
  const first = makeRevision({ number: 1, at: meta.createdAt, author, cause: "created" });
  return { specVersion: 0, revisions: [first] };
}

/** Returns the revisions, oldest first. Fills in those that an older leader did not record. */
export function revisionsOf(tx: ReadTx, service: Service): readonly FullRevision[] {
  const { id, spec, previousSpec } = service;
  const index = REVISIONS.get(tx, id) ?? firstIndexOf(service);
  const known = (index?.revisions ?? []).map((revision): FullRevision => ({
    revision,
    spec: SPECS.get(tx, `${id}.${revision.number}`),
  }));
  const add = (each: ServiceSpec): void => {
    const number = (known.at(-1)?.revision.number ?? 0) + 1;
    known.push({ revision: makeRevision({ number }), spec: each });
  };
  const isAt = (version: Service["specVersion"]): boolean =>
    index?.specVersion === (version?.index ?? 0);
  const head = known.at(-1);
  if (head && isAt(service.specVersion)) return known.with(-1, { ...head, spec });
  if (head && previousSpec && isAt(service.previousSpecVersion))
    known.splice(-1, 1, { ...head, spec: previousSpec });
  else if (previousSpec) add(previousSpec);
  if (!deepEqual(known.at(-1)?.spec, spec)) add(spec);
  return known.slice(-MAX_REVISIONS);
}

/** Returns the time of the last recorded change to the spec, or else of the service's creation. */
export function revisedMs(tx: ReadTx, { id, meta }: Service): number {
  return timestampMs(REVISIONS.get(tx, id)?.revisions.at(-1)?.at ?? meta.createdAt);
}

/** Call it after updating the service. */
export function recordRevision(
  tx: WriteTx,
  serviceId: string,
  before: Service,
  origin: { readonly at: Timestamp; readonly author: string; readonly cause?: string },
): void {
  const after = tx.services.get(serviceId);
  if (!after || after === before) return;
  const all = [...revisionsOf(tx, before)];
  const isSame = deepEqual(
    withoutCredentials(withAutoscaledCount(before.spec, after.spec)),
    withoutCredentials(after.spec),
  );
  if (!isSame) {
    const number = (all.at(-1)?.revision.number ?? 0) + 1;
    all.push({ revision: makeRevision({ ...origin, number }), spec: after.spec });
  }
  const kept = all.slice(-MAX_REVISIONS);
  const oldest = kept[0]?.revision.number ?? 0;
  for (const { number } of REVISIONS.get(tx, serviceId)?.revisions ?? [])
    if (number < oldest) SPECS.remove(tx, `${serviceId}.${number}`);
  for (const { revision, spec } of kept.slice(0, -1)) {
    const key = `${serviceId}.${revision.number}`;
    if (!spec || SPECS.get(tx, key)) continue;
    const copy = withoutCredentials(spec);
    if (ServiceSpecCodec.encode(copy).length <= MAX_REVISION_BYTES) SPECS.put(tx, key, copy);
  }
  REVISIONS.put(tx, serviceId, {
    specVersion: after.specVersion?.index ?? 0,
    revisions: kept.map(({ revision }) => revision),
  });
}

export function removeRevisions(tx: WriteTx, serviceId: string): void {
  for (const { number } of REVISIONS.get(tx, serviceId)?.revisions ?? [])
    SPECS.remove(tx, `${serviceId}.${number}`);
  REVISIONS.remove(tx, serviceId);
}

export function changesRevisions(change: Change): boolean {
  return REVISIONS.isChangedBy(change) || SPECS.isChangedBy(change);
}
