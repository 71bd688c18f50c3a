import type { ScriptedRequest } from "./scripted-requests.ts";

/** A request that must fail, or a setup step if `what` is missing. */
export interface ErrorCase extends ScriptedRequest {
  /** Description for the table in docs/internals/api-errors.md. */
  readonly what?: string;
  /** Justifies a response that differs from Docker's. */
  readonly better?: string;
}

export interface ErrorCaseGroup {
  readonly title: string;
  readonly cases: readonly ErrorCase[];
}

const IMAGE = "rig.invalid/busybox:1";
export const JSON_TYPE = { "Content-Type": "application/json" };

export function get(what: string, path: string, better?: string): ErrorCase {
  return { what, method: "GET", path, ...(better !== undefined && { better }) };
}

export function post(what: string, path: string, body?: unknown, better?: string): ErrorCase {
  return { what, method: "POST", path, body, ...(better !== undefined && { better }) };
}

export function remove(what: string, path: string): ErrorCase {
  return { what, method: "DELETE", path };
}

/** Setup step. Later requests refer to the created object by the name in `keep`. */
export function setUp(path: string, body: unknown, keep?: string): ErrorCase {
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
export const invalidService = (what: string, fields: object, better?: string): ErrorCase =>
  post(what, CREATE, service("wrong", fields), better);
export const invalidTask = (what: string, fields: object, better?: string): ErrorCase =>
  invalidService(what, { TaskTemplate: template(fields) }, better);
export const invalidContainer = (what: string, fields: object, better?: string): ErrorCase =>
  invalidService(what, { TaskTemplate: template({}, fields) }, better);
export const base64 = (text: string): string => Buffer.from(text).toString("base64");

// Justifications for responses that differ from Docker's.
export const SHOWS_TOKEN_FORMAT = "Skein shows the token format and how to get a token.";
export const NAMES_PARAMETER = "Skein names the parameter and the expected format.";
export const NO_GO_TYPES = "Skein describes the template error without Go's type names.";
export const FROM_ENGINE = "The engine responds directly, because Skein has no cluster volumes.";
export const IS_4XX = "Skein returns 400 because the request is invalid.";
export const STATES_NAME_RULE = "Skein states the naming rule.";
