/**
 * All allowed log fields. The list is closed, so that no spec or key can be logged by accident. Add
 * a field for a new kind of value instead of borrowing another's name.
 */
export interface LogFields {
  readonly nodeId?: string | undefined;
  readonly hostname?: string | undefined;
  readonly raftId?: string | undefined;
  readonly term?: number | undefined;
  readonly index?: number | undefined;
  readonly serviceId?: string | undefined;
  readonly taskId?: string | undefined;
  readonly slot?: number | undefined;
  readonly sessionId?: string | undefined;
  /** Id of another node or Raft member. */
  readonly peer?: string | undefined;
  readonly address?: string | undefined;
  readonly previousAddress?: string | undefined;
  readonly port?: number | undefined;
  readonly method?: string | undefined;
  readonly role?: string | undefined;
  readonly state?: string | undefined;
  readonly image?: string | undefined;
  readonly networkId?: string | undefined;
  readonly network?: string | undefined;
  readonly volume?: string | undefined;
  readonly path?: string | undefined;
  readonly containerId?: string | undefined;
  readonly containerName?: string | undefined;
  /** Client identity, taken from the connection. */
  readonly client?: string | undefined;
  /** A `Caller`, as `kind:name`. */
  readonly caller?: string | undefined;
  /** Access that a request needs, such as `update service`. */
  readonly access?: string | undefined;
  /** Action, kind and id of a written object. */
  readonly change?: string | undefined;
  /** Name of the object that a request writes. */
  readonly object?: string | undefined;
  /** Names of the changed fields, never their values. */
  readonly fields?: readonly string[] | undefined;
  /** HTTP status. */
  readonly status?: number | undefined;
  /** Command run in a container or from the board, without its environment. */
  readonly command?: string | undefined;
  /** Daemon option, by its long flag name. */
  readonly option?: string | undefined;
  /** Step of a takeover or hand-back. */
  readonly step?: string | undefined;
  readonly reason?: string | undefined;
  readonly hint?: string | undefined;
  readonly reconciler?: string | undefined;
  /** Key in a reconciler's queue. The name `key` is redacted. */
  readonly workKey?: string | undefined;
  /** The part that stalled: the event loop or the disk. */
  readonly source?: string | undefined;
  readonly engine?: string | undefined;
  readonly previousEngine?: string | undefined;
  /** Number of the things that the message names. */
  readonly count?: number | undefined;
  readonly factor?: number | undefined;
  readonly bytes?: number | undefined;
  readonly relayedBytes?: number;
  readonly directBytes?: number;
  /** Position in a file, in bytes. */
  readonly offset?: number | undefined;
  readonly retryInMs?: number | undefined;
  readonly durationMs?: number | undefined;
  readonly error?: unknown;
}

/**
 * Structured log: a constant message, with data in fields. Never log secrets, tokens, keys or a
 * spec's environment. Levels: `error` needs operator action; `warn` is recovered or retried; `info`
 * is a notable event; `debug` is everything else.
 */
export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** Returns a log that adds `component` and `fields` to every line. */
  child(component: string, fields?: LogFields): Log;
}
