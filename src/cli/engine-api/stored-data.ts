import type { Labels, Meta } from "./common.ts";

export interface Config extends Meta {
  readonly Spec: {
    readonly Name: string;
    readonly Labels?: Labels;
    /** Base64. Never returned for secrets. */
    readonly Data?: string;
    readonly Templating?: { readonly Name: string };
  };
}

export interface Secret extends Meta {
  readonly Spec: Config["Spec"] & { readonly Driver?: { readonly Name?: string } };
}
