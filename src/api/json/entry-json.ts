import { BOOLEAN, COUNT, TEXT, TEXTS, listSchema, objectOf, type JsonOf } from "./codec/schema.ts";

export const ENTRY_PATH = "/skein/entry";

const JOB = objectOf({
  Name: TEXT,
  Applied: BOOLEAN,
  Detail: TEXT,
  WaitSeconds: COUNT,
  Names: TEXTS,
  RefusedNames: TEXTS,
});
/** An earlier release omits the names. */
export type EntryJobJson = Omit<JsonOf<typeof JOB>, Added> &
  Partial<Pick<JsonOf<typeof JOB>, Added>>;
type Added = "Names" | "RefusedNames";

export const ENTRY_STATUS = objectOf({
  Addresses: TEXTS,
  Nodes: listSchema(
    objectOf({
      ID: TEXT,
      Hostname: TEXT,
      Addresses: TEXTS,
      Listed: BOOLEAN,
      Reason: TEXT,
      Wait: TEXT,
    }),
  ),
  Jobs: listSchema<EntryJobJson>(JOB),
  Pause: TEXT,
});
export type EntryStatusJson = JsonOf<typeof ENTRY_STATUS>;
