/** A JSON Schema with its TypeScript type, so that the page and the API description cannot diverge. */
export interface Shape<T> {
  readonly type: string;
  readonly description?: string;
  readonly enum?: readonly string[];
  readonly items?: Shape<unknown>;
  readonly properties?: Fields;
  readonly required?: readonly string[];
  /** Carries the type. Never set. */
  readonly value?: T;
}

export type TypeOf<S> = S extends Shape<infer T> ? T : never;

type Fields = Readonly<Record<string, Shape<unknown>>>;
type Values<F> = { readonly [K in keyof F]: TypeOf<F[K]> };

export const text: Shape<string> = { type: "string" };
export const number: Shape<number> = { type: "number" };
export const flag: Shape<boolean> = { type: "boolean" };

export function oneOf<const T extends string>(...values: readonly T[]): Shape<T> {
  return { type: "string", enum: values };
}

export function list<T>(items: Shape<T>): Shape<readonly T[]> {
  return { type: "array", items };
}

export function object<Always extends Fields, Optional extends object = object>(
  always: Always,
  optional?: Optional,
): Shape<Values<Always> & Partial<Values<Optional>>> {
  return { type: "object", properties: { ...always, ...optional }, required: Object.keys(always) };
}

export function described<T>(shape: Shape<T>, description: string): Shape<T> {
  return { ...shape, description };
}
