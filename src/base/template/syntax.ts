/** Operand of a template command. */
export type Term =
  | { readonly kind: "literal"; readonly value: string | number | boolean | undefined }
  /** The dot, optionally followed by a field chain. */
  | { readonly kind: "dot"; readonly path: readonly string[] }
  | { readonly kind: "variable"; readonly name: string; readonly path: readonly string[] }
  | { readonly kind: "function"; readonly name: string }
  | { readonly kind: "group"; readonly pipeline: Pipeline; readonly path: readonly string[] };

/** Commands joined by "|". Each receives the previous result as its last argument. */
export interface Pipeline {
  /** Variables assigned from the result. A range may declare two: key and value. */
  readonly declares: readonly string[];
  readonly commands: readonly (readonly Term[])[];
}

export type TemplateNode =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "print"; readonly pipeline: Pipeline }
  | {
      readonly kind: "if" | "with" | "range";
      readonly pipeline: Pipeline;
      readonly body: readonly TemplateNode[];
      readonly otherwise: readonly TemplateNode[];
    };
