import type { IncomingHttpHeaders } from "node:http";
import { stringifyJson } from "../../base/json.ts";
import { shortened } from "../../base/text.ts";
import { parseBoolean } from "../../base/notation/boolean.ts";
import type { Client } from "../access/admit.ts";
import type { ControlCall } from "../control-client.ts";
import type { Access } from "../access/access.ts";
import type { ApiVersion } from "../../rpc/engine-api/version.ts";
import { badRequest } from "../api-error.ts";
import type { BodyLimits } from "./body-limits.ts";
import type { JsonCodec } from "../json/codec/json-codec.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import type { Operation } from "../description/operation.ts";

export interface ApiRequest {
  readonly caller: Client;
  /** Calls the leader on behalf of `caller`. */
  readonly control: ControlCall;
  /** This node's Docker Engine, if it has one. */
  readonly engine?: LocalEngine | undefined;
  readonly version: ApiVersion;
  /** Raw path and query, including the version prefix. */
  readonly url: string;
  /** Decoded path parameters. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  /** Parses the body. An empty body yields `{}`. */
  readonly json: () => Promise<unknown>;
  /** Streams the unread part of the body, without a size limit. */
  readonly bytes?: () => AsyncIterable<Uint8Array>;
  /** Aborts when the client disconnects or the server closes. */
  readonly signal: AbortSignal;
}

export type ApiResponse =
  | { readonly kind: "json"; readonly status: number; readonly value: unknown }
  /** JSON array whose elements are serialized lazily. */
  | { readonly kind: "list"; readonly texts: Iterable<string> }
  | { readonly kind: "empty"; readonly status: number }
  | {
      readonly kind: "text";
      readonly text: string;
      readonly status?: number;
      readonly contentType?: string;
      readonly headers: Readonly<Record<string, string>>;
    }
  /** Stream of newline-delimited JSON. */
  | { readonly kind: "lines"; readonly objects: AsyncIterable<unknown> }
  /** Raw byte stream. */
  | {
      readonly kind: "bytes";
      readonly contentType: string;
      readonly chunks: AsyncIterable<Uint8Array>;
    };

export interface ApiRoute extends Operation {
  readonly access: Access;
  /** Defaults to `SETTINGS`. */
  readonly body?: BodyLimits;
  readonly handle: (request: ApiRequest) => Promise<ApiResponse>;
}

export function json(value: unknown, status = 200): ApiResponse {
  return { kind: "json", status, value };
}

/** Responds with a JSON array, streamed if it is long. */
export function list<T>(codec: JsonCodec<T>, values: readonly T[]): ApiResponse {
  return { kind: "list", texts: textsOf(values, (each) => stringifyJson(codec.write(each))) };
}

/** Serializes values lazily. */
export function* textsOf<T>(
  values: readonly T[],
  textOf: (value: T) => string,
): Generator<string, void> {
  for (const each of values) yield textOf(each);
}

export const OK: ApiResponse = { kind: "empty", status: 200 };

export function param(request: ApiRequest, name: string): string {
  return request.params[name] ?? "";
}

/**
 * Reads a boolean query parameter; unknown values count as true. Source: moby httputils BoolValue.
 */
export function lenientFlag(request: ApiRequest, name: string): boolean {
  const value = (request.query.get(name) ?? "").trim().toLowerCase();
  return !["", "0", "no", "false", "none"].includes(value);
}

/** Reads a boolean query parameter and rejects unknown values. Source: moby's routers. */
export function strictFlag(request: ApiRequest, name: string): boolean {
  const value = request.query.get(name) ?? "";
  if (value === "") return false;
  return parseBoolean(value) ?? badRequest(`invalid value for ${name}: ${shortened(value, 100)}`);
}

/** Reads the object version that an update is based on. */
export function objectVersion(request: ApiRequest, kind: string): number {
  const text = request.query.get("version") ?? "";
  const index = Number(text);
  if (!/^\d+$/.test(text)) {
    // Docker uses a shorter message for secrets and configs. Source: moby api/server/router/swarm.
    if (kind === "secret" || kind === "config") return badRequest(`invalid ${kind} version`);
    return badRequest(
      `invalid ${kind} version '${text}': strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`,
    );
  }
  // No log index gets this high, so the update fails as outdated.
  return Number.isSafeInteger(index) ? index : Number.MAX_SAFE_INTEGER;
}
