import type { MemberJson } from "../../model/node/known-member.ts";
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
  Answers: BOOLEAN,
});
export type { MemberJson };

export const MEMBERS = objectOf({
  LastTerm: COUNT,
  LastIndex: COUNT,
  Nodes: listSchema<MemberJson>(MEMBER),
});
export type MembersJson = JsonOf<typeof MEMBERS>;
