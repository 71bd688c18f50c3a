import { BOOLEAN, COUNT, TEXT, listSchema, objectOf, type JsonOf } from "./codec/schema.ts";

export const MEMBERS_PATH = "/skein/members";

const MEMBER = objectOf({
  ID: TEXT,
  Hostname: TEXT,
  Address: TEXT,
  Login: TEXT,
  Manager: BOOLEAN,
  Voter: BOOLEAN,
  Witness: BOOLEAN,
  /** Without a leader: it exchanges Raft messages with the manager that was asked. */
  Answers: BOOLEAN,
});
export type MemberJson = JsonOf<typeof MEMBER>;

export const MEMBERS = objectOf({ LastTerm: COUNT, LastIndex: COUNT, Nodes: listSchema(MEMBER) });
export type MembersJson = JsonOf<typeof MEMBERS>;
