import type { IncomingMessage } from "node:http";
import { shortened, textBefore } from "../../base/text.ts";
import { formatCaller, type Caller } from "../../model/access/caller.ts";
import type { Log, LogFields } from "../../system/log.ts";
import { errorResponseOf } from "../api-error.ts";
import type { Access } from "./access.ts";

/** These keep a line short enough for the journal and for support dumps. */
const MAX_TEXT_CHARS = 200;
const MAX_FIELDS = 20;

/** The audit line of one request. Only changes and refusals get one, and it contains no field's value. */
export class AuditRecord {
  readonly #log: Log;
  readonly #request: IncomingMessage;
  readonly #address: string;
  access: Access | undefined;
  caller: Caller | undefined;
  object: string | undefined;
  fields: readonly string[] | undefined;
  /** A refusal that is reported inside a successful response. */
  refusal: string | undefined;

  /** `listener` stands in for the address of a client that has none. */
  constructor(log: Log, request: IncomingMessage, listener: string) {
    this.#log = log;
    this.#request = request;
    this.#address = request.socket.remoteAddress ?? listener;
  }

  get isChange(): boolean {
    return this.access !== undefined && !this.access.startsWith("read ");
  }

  answered(status: number): void {
    if (this.refusal !== undefined)
      this.#log.warn("request refused", { ...this.#line(status), reason: this.refusal });
    else if (this.isChange)
      this.#log.info(status < 400 ? "request accepted" : "request failed", this.#line(status));
  }

  /** Only a refusal's message is logged, because other errors may quote the request's values. */
  failed(error: unknown): void {
    const { status, message } = errorResponseOf(error);
    if (status !== 401 && status !== 403) this.answered(status);
    else this.#log.warn("request refused", { ...this.#line(status), reason: message });
  }

  #line(status: number): LogFields {
    const { method, url = "" } = this.#request;
    const { caller, access, object, fields } = this;
    const short = (text: string): string => shortened(text, MAX_TEXT_CHARS);
    return {
      caller: caller && formatCaller(caller),
      address: this.#address,
      access,
      method,
      path: short(textBefore(url, "?")),
      object: object ? short(object) : undefined,
      fields: fields?.slice(0, MAX_FIELDS).map(short),
      count: fields && fields.length > MAX_FIELDS ? fields.length : undefined,
      status,
    };
  }
}
