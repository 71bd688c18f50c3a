import { TEXT, TEXTS, listSchema, objectOf, type JsonOf, COUNT } from "./codec/schema.ts";

export const INCIDENTS_PATH = "/skein/incidents";
export const KEPT_LOGS_PATH = "/skein/logs";

const FIELDS = {
  ID: TEXT,
  Kind: TEXT,
  Start: TEXT,
  End: TEXT,
  Cause: TEXT,
  Sites: TEXTS,
  Outages: listSchema(objectOf({ Service: TEXT, Start: TEXT, End: TEXT })),
  Steps: listSchema(objectOf({ Time: TEXT, Text: TEXT })),
  LostWrites: listSchema(objectOf({ Volume: TEXT, From: TEXT, To: TEXT })),
};
const SINCE_0_6 = {
  Requests: objectOf({ Waited: COUNT, LongestWaitMs: COUNT, Failed: COUNT }),
  /** The volumes among `LostWrites` that kept the writes of every confirmed reply. */
  KeptConfirmed: TEXTS,
};
export const INCIDENT = objectOf({ ...FIELDS, ...SINCE_0_6 });

type Whole = JsonOf<typeof INCIDENT>;
/** An older daemon omits the newer fields. */
export type IncidentJson = Pick<Whole, keyof typeof FIELDS> & Partial<Whole>;
