import { err, ok, type Result } from "../../base/result.ts";

/** Source of a Windows container's credential spec. An empty object removes the spec. */
export type CredentialSpecFlag =
  | { readonly Config: string }
  | { readonly File: string }
  | { readonly Registry: string }
  | Readonly<Record<string, never>>;

/** `config://NAME`, `file://NAME` or `registry://KEY`. */
export function parseCredentialSpec(text: string): Result<CredentialSpecFlag, string> {
  if (text === "") return ok({});
  const [, scheme = "", value = ""] = /^(config|file|registry):\/\/([^]+)$/.exec(text) ?? [];
  switch (scheme) {
    case "config":
      return ok({ Config: value });
    case "file":
      return ok({ File: value });
    case "registry":
      return ok({ Registry: value });
    default:
      return err(
        `invalid credential spec "${text}": use "config://NAME", "file://NAME" or "registry://KEY"`,
      );
  }
}
