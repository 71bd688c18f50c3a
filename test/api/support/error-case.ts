import type { Ask } from "./same-asks.ts";

/** A request that must fail, or a setup step if `what` is missing. */
export interface BadAsk extends Ask {
  /** Description for the table in docs/api-errors.md. */
  readonly what?: string;
  /** Justifies a response that differs from Docker's. */
  readonly better?: string;
}

export interface BadAsks {
  readonly title: string;
  readonly asks: readonly BadAsk[];
}

const IMAGE = "skein/busybox:1";
export const JSON_TYPE = { "Content-Type": "application/json" };

export function get(what: string, path: string, better?: string): BadAsk {
  return { what, method: "GET", path, ...(better !== undefined && { better }) };
}

export function post(what: string, path: string, body?: unknown, better?: string): BadAsk {
  return { what, method: "POST", path, body, ...(better !== undefined && { better }) };
}

export function remove(what: string, path: string): BadAsk {
  return { what, method: "DELETE", path };
}

/** Setup step. Later requests refer to the created object by the name in `keep`. */
export function make(path: string, body: unknown, keep?: string): BadAsk {
  return { method: "POST", path, body, ...(keep !== undefined && { keep }) };
}

export function filtered(path: string, value: unknown): string {
  return `${path}?filters=${encodeURIComponent(JSON.stringify(value))}`;
}

export function template(fields: object = {}, container: object = {}): object {
  return { ContainerSpec: { Image: IMAGE, ...container }, ...fields };
}

export function service(name: string, fields: object = {}): object {
  return {
    Name: name,
    Mode: { Replicated: { Replicas: 0 } },
    TaskTemplate: template(),
    ...fields,
  };
}

export const CREATE = "/services/create";
export const wrong = (what: string, fields: object, better?: string): BadAsk =>
  post(what, CREATE, service("wrong", fields), better);
export const wrongTask = (what: string, fields: object, better?: string): BadAsk =>
  wrong(what, { TaskTemplate: template(fields) }, better);
export const wrongContainer = (what: string, fields: object, better?: string): BadAsk =>
  wrong(what, { TaskTemplate: template({}, fields) }, better);
export const base64 = (text: string): string => Buffer.from(text).toString("base64");

// Justifications for responses that differ from Docker's.
export const SAYS_WHERE = "Skein shows the token format and how to get a token.";
export const SAYS_WHAT = "Skein names the parameter and the expected format.";
export const SAYS_WHICH = "Skein describes the template error without Go's type names.";
export const OF_ENGINE = "The engine responds directly, because Skein has no cluster volumes.";
export const IS_4XX = "Skein returns 400 because the request is invalid.";
export const SAYS_RULE = "Skein states the naming rule.";
