import type { Incident } from "../../../model/generated/types.ts";
import { IncidentCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";

export const INCIDENTS = new ResourceKind("skein.v1.Incident", IncidentCodec);

/** Oldest first. */
export function incidentsOf(tx: ReadTx): readonly Incident[] {
  return INCIDENTS.keys(tx)
    .flatMap((id) => INCIDENTS.get(tx, id) ?? [])
    .sort((left, right) => left.startMs - right.startMs);
}
