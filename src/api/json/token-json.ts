import { always, named, omitEmpty, record } from "./codec/json-codec.ts";
import { count, listOf, text } from "./codec/values.ts";
import { TEXT, TEXTS, objectOf, type JsonOf } from "./codec/schema.ts";

interface TokenRequest {
  readonly name: string;
  readonly role: string;
  readonly stacks: readonly string[];
  readonly domain: string;
  readonly seconds: number;
}

export const tokenRequest = named(
  "TokenRequest",
  record<TokenRequest>(
    (fields) => ({ name: "", role: "", stacks: [], domain: "", seconds: 0, ...fields }),
    {
      name: omitEmpty("Name", text),
      role: omitEmpty("Role", text),
      stacks: omitEmpty("Stacks", listOf(text)),
      domain: omitEmpty("Domain", text),
      seconds: always("LifetimeSeconds", count),
    },
  ),
);

export const TOKEN = objectOf({
  Name: TEXT,
  Role: TEXT,
  Stacks: TEXTS,
  Domain: TEXT,
  CreatedAt: TEXT,
  CreatedBy: TEXT,
  ExpiresAt: TEXT,
});
export type TokenJson = JsonOf<typeof TOKEN>;

export const CREATED_TOKEN = objectOf({ Name: TEXT, Token: TEXT, ExpiresAt: TEXT });
export type CreatedTokenJson = JsonOf<typeof CREATED_TOKEN>;
