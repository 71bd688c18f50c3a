import { TEXT, TEXTS, listSchema, objectOf, type JsonOf } from "./codec/schema.ts";

export const INCIDENTS_PATH = "/skein/incidents";
export const KEPT_LOGS_PATH = "/skein/logs";

export const INCIDENT = objectOf({
  ID: TEXT,
  Kind: TEXT,
  Start: TEXT,
  End: TEXT,
  Cause: TEXT,
  Sites: TEXTS,
  Outages: listSchema(objectOf({ Service: TEXT, Start: TEXT, End: TEXT })),
  Steps: listSchema(objectOf({ Time: TEXT, Text: TEXT })),
  LostWrites: listSchema(objectOf({ Volume: TEXT, From: TEXT, To: TEXT })),
});
export type IncidentJson = JsonOf<typeof INCIDENT>;
