import { always, named, omitEmpty, record } from "../json/codec/json-codec.ts";
import { count, listOf, text } from "../json/codec/values.ts";

interface TokenRequest {
  readonly name: string;
  readonly role: string;
  readonly stacks: readonly string[];
  readonly seconds: number;
}

export const tokenRequest = named(
  "TokenRequest",
  record<TokenRequest>((fields) => ({ name: "", role: "", stacks: [], seconds: 0, ...fields }), {
    name: omitEmpty("Name", text),
    role: omitEmpty("Role", text),
    stacks: omitEmpty("Stacks", listOf(text)),
    seconds: always("LifetimeSeconds", count),
  }),
);
