import { BOOLEAN, COUNT, TEXT, TEXTS, listSchema, objectOf, type JsonOf } from "./codec/schema.ts";

export const ENTRY_PATH = "/skein/entry";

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
  Jobs: listSchema(objectOf({ Name: TEXT, Applied: BOOLEAN, Detail: TEXT, WaitSeconds: COUNT })),
  Pause: TEXT,
});
export type EntryStatusJson = JsonOf<typeof ENTRY_STATUS>;
