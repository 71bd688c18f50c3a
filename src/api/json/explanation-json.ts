import { TEXT, TEXTS, enumSchema, objectOf, type JsonOf } from "./codec/schema.ts";

export const EXPLANATION = objectOf({
  Kind: enumSchema("service", "task"),
  ID: TEXT,
  Name: TEXT,
  Sentences: TEXTS,
});
export type ExplanationJson = JsonOf<typeof EXPLANATION>;
