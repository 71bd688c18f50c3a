const KINDS = ["local", "certificate", "token", "link", "node", "anonymous"] as const;

/**
 * The client on whose behalf a request runs.
 *
 * | kind        | name                                                 |
 * | ----------- | ---------------------------------------------------- |
 * | local       | `socket`, or the address of a loopback TCP client    |
 * | certificate | common name of the client certificate                |
 * | token       | name of the API token                                |
 * | link        | expiry time of the board link, in ms since the epoch |
 * | node        | node id                                              |
 * | anonymous   | address                                              |
 */
export interface Caller {
  readonly kind: (typeof KINDS)[number];
  readonly name: string;
  /** Id of the manager that stated this caller to the leader. */
  readonly via?: string;
  /** The only stacks that the caller may change, with its patterns. Absent unless it is a deployer. */
  readonly stacks?: readonly string[];
  /** Its previews may route the names below this. */
  readonly domain?: string;
  /** `PROJECT LOCKID`, if its writes must fail once it has lost that lock. */
  readonly lock?: string;
}

/** HTTP header and gRPC metadata for `Caller.lock`. */
export const LOCK_KEY = "skein-lock";

/** gRPC metadata in which a manager states a caller. Older leaders ignore it. */
export const CALLER_KEY = "skein-caller";
/** A deployer's stacks, separated by commas. Older leaders ignore it too. */
const STACKS_KEY = "skein-caller-stacks";
const DOMAIN_KEY = "skein-caller-domain";

type Metadata = Readonly<Record<string, string>>;

export function callerMetadata(caller: Caller): Metadata {
  const { stacks, domain, lock } = caller;
  return {
    [CALLER_KEY]: formatCaller(caller),
    ...(stacks && { [STACKS_KEY]: stacks.join() }),
    ...(domain !== undefined && { [DOMAIN_KEY]: domain }),
    ...(lock !== undefined && { [LOCK_KEY]: lock }),
  };
}

/** Returns undefined if `metadata` states no caller. */
export function statedCaller(metadata: Metadata): Caller | undefined {
  const { [CALLER_KEY]: text, [STACKS_KEY]: stacks, [LOCK_KEY]: lock } = metadata;
  const domain = metadata[DOMAIN_KEY];
  if (text === undefined) return undefined;
  return {
    ...parseCaller(text),
    ...(stacks !== undefined && { stacks: stacks.split(",") }),
    ...(domain !== undefined && { domain }),
    ...(lock !== undefined && { lock }),
  };
}

/** Returns `kind:name` in printable ASCII, as gRPC metadata requires. */
export function formatCaller({ kind, name }: Caller): string {
  return `${kind}:${encodeURIComponent(name)}`;
}

/** Malformed text, or a kind from a newer manager, yields an anonymous caller. */
export function parseCaller(text: string): Caller {
  const kind = KINDS.find((each) => text.startsWith(`${each}:`));
  try {
    if (kind) return { kind, name: decodeURIComponent(text.slice(kind.length + 1)) };
  } catch {
    // An invalid escape.
  }
  return { kind: "anonymous", name: text };
}
